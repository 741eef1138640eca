#include "actors/mount/kept/kernel_calls.h"

#include <linux/fuse.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cstring>

namespace dfs::mount {

struct KernelCalls::Inbox {
  std::atomic<uint64_t> beginning;  // the call that the worker begins right now
  uint64_t suspect;                 // an earlier worker died while it began this one
  uint64_t deadly;                  // two did
  union {
    fuse_in_header header;  // len 0: the inbox is empty
    std::array<char, kMessageBytes> bytes;
  };
  EchoNumbers echoes;
};

namespace {

// The kernel numbers its requests in steps of two. An interrupt has the number between.
constexpr uint64_t kInterruptBit = 1;

template <class Header>
Header header_in(std::string_view message) {
  Header header;
  std::memcpy(&header, message.data(), sizeof header);
  return header;
}

// The kernel fails a request if it needs a page fault to give it to a process that is being killed.
void make_resident(std::span<char> memory) {
  for (size_t at = 0; at < memory.size(); at += 4096) {
    volatile char& byte = memory[at];
    const char value = byte;
    byte = value;
  }
  ::mlock(memory.data(), memory.size());
}

}  // namespace

void KernelCalls::open(std::span<char> inbox) {
  static_assert(sizeof(Inbox) <= kInboxBytes);
  make_resident(inbox);
  inbox_ = reinterpret_cast<Inbox*>(inbox.data());
  if (const uint64_t last = inbox_->beginning.exchange(0); last != 0) {
    if (std::exchange(inbox_->suspect, last) == last) inbox_->deadly = last;
  }
  for (Note& note : notebook_.inherit(NoteKind::greeting)) greeting_ = std::move(note);
  for (Note& note : notebook_.inherit(NoteKind::answer)) last_answer_ = std::move(note);
  for (Note& note : notebook_.inherit(NoteKind::call)) keep(std::move(note));
  const uint64_t answered =
      last_answer_ ? header_in<fuse_out_header>(last_answer_.text()).unique : 0;
  if (inbox_->header.unique == answered) inbox_->header.len = 0;
  empty_inbox();
}

KernelCalls::EchoNumbers& KernelCalls::echo_numbers_in(std::span<char> inbox) {
  return reinterpret_cast<Inbox*>(inbox.data())->echoes;
}

void KernelCalls::repeat_last_answer(int descriptor) const {
  if (!last_answer_) return;
  const std::string_view answer = last_answer_.text();
  [[maybe_unused]] const ssize_t written = ::write(descriptor, answer.data(), answer.size());
}

void KernelCalls::keep(Note message) {
  const auto header = header_in<fuse_in_header>(message.text());
  if (header.opcode != FUSE_INTERRUPT) {
    calls_[header.unique].message = std::move(message);
  } else if (const auto call = calls_.find(header.unique & ~kInterruptBit); call != calls_.end()) {
    call->second.interrupt = std::move(message);
  }
}

void KernelCalls::empty_inbox() {
  fuse_in_header& header = inbox_->header;
  if (header.len != 0 && header.opcode != FUSE_FORGET && header.opcode != FUSE_BATCH_FORGET) {
    keep(notebook_.write(NoteKind::call, {inbox_->bytes.data(), header.len}));
    notebook_.commit();
  }
  header.len = 0;
}

std::vector<uint64_t> KernelCalls::waiting() const {
  std::vector<uint64_t> ids;
  for (const auto& [id, call] : calls_) {
    ids.push_back(id);
    if (call.interrupt) ids.push_back(id | kInterruptBit);
  }
  return ids;
}

std::string_view KernelCalls::message_of(uint64_t id) const {
  const auto call = calls_.find(id & ~kInterruptBit);
  if (call == calls_.end()) return {};
  return ((id & kInterruptBit) != 0 ? call->second.interrupt : call->second.message).text();
}

ssize_t KernelCalls::receive(int descriptor, const std::function<void(std::span<char>)>& serve) {
  const ssize_t size = ::read(descriptor, inbox_->bytes.data(), kMessageBytes);
  if (size <= 0) {
    inbox_->header.len = 0;
    return size;
  }
  const std::span<char> message(inbox_->bytes.data(), static_cast<size_t>(size));
  if (inbox_->header.opcode == FUSE_INIT) {
    greeting_ = notebook_.write(NoteKind::greeting, {message.data(), message.size()});
  }
  serve(message);
  empty_inbox();
  return size;
}

bool KernelCalls::try_call(uint64_t id, const std::function<void()>& begin) {
  if (id == inbox_->deadly && id != 0) return false;
  inbox_->beginning.store(id, std::memory_order_release);
  begin();
  inbox_->beginning.store(0, std::memory_order_release);
  return true;
}

bool KernelCalls::is_read(uint64_t id) const {
  const std::string_view noted = message_of(id);
  return (noted.empty() ? inbox_->header : header_in<fuse_in_header>(noted)).opcode == FUSE_READ;
}

// The commit ends the call and notes its answer. So a successor repeats one of them, never both. A
// read is too large for that, and does no harm twice. It ends after its answer.
ssize_t KernelCalls::answer(int descriptor, std::span<const iovec> parts) {
  const uint64_t id = static_cast<const fuse_out_header*>(parts.front().iov_base)->unique;
  const bool is_noted = !is_read(id);
  if (is_noted) {
    joined_.clear();
    for (const iovec& part : parts) {
      joined_.append(static_cast<const char*>(part.iov_base), part.iov_len);
    }
    last_answer_ = notebook_.write(NoteKind::answer, joined_);
    calls_.erase(id);
  }
  notebook_.commit();
  const ssize_t written = ::writev(descriptor, parts.data(), static_cast<int>(parts.size()));
  if (!is_noted) calls_.erase(id);
  if (inbox_->header.unique == id) inbox_->header.len = 0;
  return written;
}

}  // namespace dfs::mount
