// The requests of the kernel that have no answer yet. The kernel gives each of them only once. So
// the mount reads it into kept memory, and notes it if it has to wait.
#pragma once

#include <sys/uio.h>

#include <array>
#include <atomic>
#include <functional>

#include "actors/mount/kept/notes.h"

namespace dfs::mount {

class KernelCalls {
 public:
  static constexpr size_t kMessageBytes = kPartBytes + 4096;
  static constexpr size_t kInboxBytes = kPartBytes + 64 * 1024;
  static constexpr size_t kEchoesMax = 16;
  using EchoNumbers = std::array<std::atomic<uint32_t>, kEchoesMax>;

  explicit KernelCalls(Notebook& notebook) : notebook_(notebook) {}

  // `inbox` has kInboxBytes of kept memory. It takes over the calls of a predecessor.
  void open(std::span<char> inbox);
  static EchoNumbers& echo_numbers_in(std::span<char> inbox);  // see echo_threads.h
  // Gives the kernel the predecessor's last answer, which it may not have got.
  void repeat_last_answer(int descriptor) const;
  std::string_view greeting() const { return greeting_.text(); }
  // The noted calls and interrupts, the oldest first. message_of() is empty for one that has ended.
  std::vector<uint64_t> waiting() const;
  std::string_view message_of(uint64_t id) const;

  // Reads one request, and lets `serve` begin it. Returns what read(2) did.
  ssize_t receive(int descriptor, const std::function<void(std::span<char>)>& serve);
  // Runs `begin` for this call. False, and nothing runs, if two workers have died in it.
  bool try_call(uint64_t id, const std::function<void()>& begin);
  // Commits the notebook, and writes the answer.
  ssize_t answer(int descriptor, std::span<const iovec> parts);

 private:
  struct Inbox;
  struct Call {
    Note message;
    Note interrupt = {};
  };
  void keep(Note message);
  void empty_inbox();
  bool is_read(uint64_t id) const;

  Notebook& notebook_;
  Inbox* inbox_ = nullptr;
  std::map<uint64_t, Call> calls_;  // the kernel's numbers rise
  Note greeting_;
  Note last_answer_;
  std::string joined_;
};

}  // namespace dfs::mount
