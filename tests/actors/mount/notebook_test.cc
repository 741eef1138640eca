#include "actors/mount/kept/notebook.h"

#include <doctest/doctest.h>
#include <linux/fuse.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <cstring>

#include "actors/mount/kept/kernel_calls.h"

namespace dfs::mount {
namespace {

constexpr size_t kKeptSlabs = 8;

struct KeptBytes {
  static constexpr size_t kSize = (1 << 20) + kKeptSlabs * Notebook::kSlabBytes;
  KeptBytes() = default;
  KeptBytes(const KeptBytes&) = delete;
  KeptBytes& operator=(const KeptBytes&) = delete;
  ~KeptBytes() { ::munmap(all.data(), kSize); }

  std::span<char> all{static_cast<char*>(::mmap(nullptr, kSize, PROT_READ | PROT_WRITE,
                                                MAP_SHARED | MAP_ANONYMOUS, -1, 0)),
                      kSize};
};

// The work ends by die(), or by another signal. Returns that signal.
int in_a_worker(const std::function<void()>& work) {
  const pid_t child = ::fork();
  if (child == 0) {
    std::signal(SIGABRT, [](int) { std::_Exit(SIGABRT); });
    work();
    std::_Exit(0);
  }
  int status = 0;
  ::waitpid(child, &status, 0);
  return WIFSIGNALED(status) ? WTERMSIG(status) : WEXITSTATUS(status);
}

void die() {
  ::raise(SIGKILL);
}

std::string writes_in(const KeptBytes& memory) {
  Notebook book;
  book.open(memory.all);
  std::string text;
  for (const auto& each : book.inherit<WriteNote>()) {
    text += std::to_string(each.value.offset) + std::string(each.bytes.view()) + " ";
  }
  return text;
}

TEST_CASE("a successor finds the notes of the last commit, in their order") {
  const KeptBytes memory;
  REQUIRE(in_a_worker([&] {
            Notebook book;
            book.open(memory.all);
            const Payload bytes = book.share("abcdef");
            Note first = book.write(WriteNote{1, 1}, bytes.slice(1, 2));
            Note erased = book.write(WriteNote{1, 2});
            const Note third = book.write(WriteNote{1, 3}, bytes.slice(4, 2));
            erased = {};
            book.commit();
            first = book.write(WriteNote{1, 4}, book.share("late"));
            die();
          }) == SIGKILL);
  CHECK(writes_in(memory) == "1bc 3ef ");
  CHECK(writes_in(memory) == "1bc 3ef ");
}

TEST_CASE("a death at any moment leaves whole commits") {
  const KeptBytes memory;
  for (useconds_t life = 1; life < 200; ++life) {
    const int signal = in_a_worker([&] {
      ::ualarm(7 * life, 0);
      Notebook book;
      book.open(memory.all);
      auto pair = book.inherit<WriteNote>();
      uint64_t round = pair.empty() ? 0 : pair.front().value.offset;
      for (pair.resize(2);; book.trim()) {
        const std::string text = std::to_string(++round);
        for (auto& each : pair) each.note = book.write(WriteNote{1, round}, book.share(text));
      }
    });
    REQUIRE(signal == SIGALRM);
    const std::string found = writes_in(memory);
    const std::string round = found.substr(0, found.size() / 4);
    CHECK(found == (found.empty() ? "" : round + round + " " + round + round + " "));
  }
}

TEST_CASE("the memory of erased notes serves other sizes, and a full notebook ends the process") {
  const KeptBytes memory;
  const auto fill = [&](size_t slabs) {
    Notebook book;
    book.open(memory.all);
    for (const size_t parts : {1u, 2u, 4u}) {
      const std::string text((Notebook::kTextBytesMax + 32) / parts - 32, 'x');
      std::vector<Note> notes(4 * parts * slabs);
      for (Note& note : notes) note = book.write(NoteKind::call, text);
      notes.clear();
      book.trim();
      book.trim();
    }
  };
  CHECK(in_a_worker([&] { fill(kKeptSlabs); }) == 0);
  CHECK(in_a_worker([&] { fill(kKeptSlabs + 1); }) == SIGABRT);
}

// A socket stands for /dev/fuse.
struct KeptKernel {
  KeptKernel() { ::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_NONBLOCK, 0, ends.data()); }
  KeptKernel(const KeptKernel&) = delete;
  KeptKernel& operator=(const KeptKernel&) = delete;
  ~KeptKernel() {
    for (const int end : ends) ::close(end);
  }
  void ask(uint32_t opcode, uint64_t id) const {
    fuse_in_header header{};
    header.len = sizeof header;
    header.opcode = opcode;
    header.unique = id;
    REQUIRE(::write(ends[0], &header, sizeof header) > 0);
  }
  uint64_t answered() const {
    fuse_out_header header{};
    return ::read(ends[0], &header, sizeof header) > 0 ? header.unique : 0;
  }
  void with_calls(const std::function<void(KernelCalls&)>& work) const {
    Notebook book;
    book.open(notes.all);
    KernelCalls calls(book);
    calls.open(inbox.all.first(KernelCalls::kInboxBytes));
    work(calls);
  }

  KeptBytes notes;
  KeptBytes inbox;
  std::array<int, 2> ends{};
};

TEST_CASE("a successor gets the calls that wait, and the answer of the last one that ended") {
  const KeptKernel kernel;
  kernel.ask(FUSE_MKDIR, 2);
  kernel.ask(FUSE_SETLKW, 4);
  kernel.ask(FUSE_INTERRUPT, 5);
  kernel.ask(FUSE_FORGET, 6);
  kernel.ask(FUSE_WRITE, 8);
  in_a_worker([&] {
    kernel.with_calls([&](KernelCalls& calls) {
      for (int i = 0; i < 4; ++i) calls.receive(kernel.ends[1], [](auto) {});
      fuse_out_header header{sizeof header, 0, 2};
      const iovec part{&header, sizeof header};
      calls.answer(-1, {&part, 1});
      calls.receive(kernel.ends[1], [](auto) { die(); });
    });
  });
  kernel.with_calls([&](KernelCalls& calls) {
    CHECK(calls.waiting() == std::vector<uint64_t>{4, 5, 8});
    calls.repeat_last_answer(kernel.ends[1]);
  });
  CHECK(kernel.answered() == 2);
}

TEST_CASE("a call that has ended two workers does not begin a third time") {
  const KeptKernel kernel;
  const auto begin = [&](uint64_t id) {
    return in_a_worker(
        [&] { kernel.with_calls([id](KernelCalls& calls) { calls.try_call(id, die); }); });
  };
  CHECK(begin(2) == SIGKILL);
  CHECK(begin(2) == SIGKILL);
  CHECK(begin(2) == 0);
  CHECK(begin(4) == SIGKILL);
}

}  // namespace
}  // namespace dfs::mount
