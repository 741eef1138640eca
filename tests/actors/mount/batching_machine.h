// A session of a mount with a stream of batches.
#pragma once

#include "tests/actors/mount/mounted_machine.h"

namespace dfs {

struct BatchingMachine : MountedMachine {
  BatchingMachine() {
    const ChangesCommitted begun = *ask(CommitChanges{{session}});
    stream = begun.stream;
    next_ino = begun.numbers.at(0).first;
  }
  template <Message M>
  QueuedChange& add(const M& request) {
    return queued.emplace_back(QueuedChange{M::kType, {encode(request)}, time_ms});
  }
  Ino add_file(const std::string& name, Ino directory = kRootIno) {
    return add(MakeInode{{directory, name}}).ino = next_ino++;
  }
  void add_write(Ino ino, uint64_t offset, const std::string& bytes) {
    add(CommitWrites{{ino}, {}, Edit::write, {{offset, bytes.size()}}, {bytes}});
  }
  void add_removal(const std::string& name, Ino ino, uint64_t version) {
    QueuedChange& change = add(RemoveName{at(name)});
    change.victim = ino;
    change.victim_version = version;
  }
  Code send() {
    const auto reply =
        ask(CommitChanges{{session}, stream, applied + 1, std::exchange(queued, {})});
    applied += reply ? 1 : 0;
    return reply.code();
  }
  size_t versions_of(Ino ino) {
    return Rows(*table).first_keys(keys::history_of(keys::inode(ino)), 100)->size();
  }

  StreamId stream = 0;
  uint64_t applied = 0;
  Ino next_ino = 0;
  std::vector<QueuedChange> queued;
};

}  // namespace dfs
