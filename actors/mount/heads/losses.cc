#include "actors/mount/heads/losses.h"

#include <cstring>

#include "actors/mount/heads/dependents.h"

namespace dfs::mount {

namespace {

constexpr size_t kWhyBytesMax = 1024;

const char* word_for(Type type) {
  switch (type) {
    case Type::MakeInode:
      return "create";
    case Type::AddName:
      return "link";
    case Type::RemoveName:
      return "remove";
    case Type::MoveName:
      return "rename";
    case Type::ChangeInode:
      return "attributes";
    default:
      return "write";
  }
}

}  // namespace

void Losses::add(const std::vector<PendingChange>& lost, const Error& why) {
  bus_.log(Level::error, "queued changes have not reached the cluster",
           {{"changes", lost.size()}, {"why", why.describe()}});
  Dependents found;
  for (const PendingChange& change : lost) {
    bus_.log(Level::error, "a change was lost",
             {{"change", word_for(change.change.type)}, {"path", change.path}});
    found.add_lost(change);
    mark(change.subject(), kAffected);
    const bool lacks_content = change.writes || change.change.type == Type::MakeInode;
    for (const Ino directory : change.way) {
      mark(directory, lacks_content ? kAffected | kGetsNoName : kAffected);
    }
  }
  for (const Ino ino : found.spoiled()) mark(ino, kSpoiled | kGetsNoName);
  for (const Ino ino : found.misnamed()) mark(ino, kKeepsName);
  noted_.changes += lost.size();
  noted_.why = why.describe().substr(0, kWhyBytesMax);
  ++events_;
  note();
}

void Losses::add_writes(const Error& why) {
  ++noted_.changes;
  noted_.why = why.describe().substr(0, kWhyBytesMax);
  note();
}

void Losses::add_writes_of_any_file(const Error& why) {
  noted_.has_all_inodes = false;
  add_writes(why);
}

// The log names all of them.
void Losses::add_rescued(RescuedView rescued) {
  size_t bytes = encode(rescued).size();
  for (const RescuedView& each : noted_.rescued) bytes += encode(each).size();
  if (bytes > kRescuedBytesShown) return;
  noted_.rescued.push_back(std::move(rescued));
  note();
}

void Losses::resume() {
  noted_ = {};
  marks_.clear();
  guarded_ = 0;
  note_ = {};
}

Result<void> Losses::state() const {
  if (noted_.why.empty()) return {};
  return Error{Code::io_error, "changes were lost (" + std::to_string(noted_.changes) +
                                   "), the last for this reason: " + noted_.why};
}

Result<void> Losses::state_at(Ino ino) const {
  return has(ino, kAffected) || !noted_.has_all_inodes ? state() : Result<void>();
}

Result<void> Losses::pass_guard(Ino ino, bool removes) {
  if (!guards_name_of(ino, removes)) return {};
  marks_[ino] &= static_cast<uint8_t>(~(kGetsNoName | kKeepsName));
  --guarded_;
  note();
  return state();
}

bool Losses::has(Ino ino, uint8_t mark) const {
  const auto found = marks_.find(ino);
  return found != marks_.end() && (found->second & mark) != 0;
}

void Losses::mark(Ino ino, uint8_t marks) {
  if (marks_.size() == kInodesMax && !marks_.contains(ino)) {
    noted_.has_all_inodes = false;
    return;
  }
  constexpr uint8_t kGuards = kGetsNoName | kKeepsName;
  if ((marks & kGuards) != 0 && !has(ino, kGuards)) ++guarded_;
  marks_[ino] |= marks;
}

void Losses::note() {
  if (!notebook_.is_open()) return;
  std::string& bytes = noted_.inodes.bytes;
  for (const auto& [ino, marks] : marks_) {
    bytes.append(reinterpret_cast<const char*>(&ino), sizeof ino);
    bytes.push_back(static_cast<char>(marks));
  }
  note_ = notebook_.write(noted_);
  noted_.inodes = {};
}

void Losses::inherit() {
  for (auto& noted : notebook_.inherit<LossesNote>()) {
    noted_ = std::move(noted.value);
    note_ = std::move(noted.note);
    const std::string bytes = std::exchange(noted_.inodes, {}).bytes;
    for (size_t at = 0; at + sizeof(Ino) < bytes.size(); at += sizeof(Ino) + 1) {
      Ino ino = 0;
      std::memcpy(&ino, &bytes[at], sizeof ino);
      mark(ino, static_cast<uint8_t>(bytes[at + sizeof ino]));
    }
  }
}

}  // namespace dfs::mount
