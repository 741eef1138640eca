#include "actors/mount/kernel_names.h"

#include <algorithm>

namespace dfs::mount {

namespace {

constexpr Duration kSweepPause = std::chrono::milliseconds(250);
constexpr size_t kContendedMax = 4096;
constexpr size_t kSparedMax = 256;     // threads, for one name
constexpr size_t kWayStepsMax = 8192;  // directories on the longest path

std::string_view last_name(const At& at) {
  return std::string_view(at.path).substr(1);
}

template <class T>
void add_once(std::vector<T>& all, T one, size_t limit) {
  if (all.size() < limit && !std::ranges::contains(all, one)) {
    all.push_back(std::move(one));
  }
}

}  // namespace

KernelNames::Key KernelNames::key_of(Ino directory, std::string_view name) {
  return {directory, std::hash<std::string_view>()(name)};
}

KernelNames::Name* KernelNames::name_of(const CachedName& wanted) {
  const auto inode = inodes_.find(wanted.ino);
  if (inode == inodes_.end()) return nullptr;
  for (Name& name : inode->second.names) {
    if (name.directory == wanted.directory && name.text == wanted.name) return &name;
  }
  return nullptr;
}

void KernelNames::unlist(Ino ino, const Inode& inode) {
  directories_ -= size_t{inode.is_directory};
  for (const Name& name : inode.names) {
    const auto listed = present_.find(key_of(name.directory, name.text));
    if (listed == present_.end() || listed->second != ino) continue;
    present_.erase(listed);
    if (inode.is_directory && !name.in_doubt) evicted_.add(ino, {name.directory, name.text});
  }
}

void KernelNames::note(Ino ino, Name& name) {
  if (notebook_ == nullptr || !notebook_->is_open()) return;
  const int64_t until = name.expires.time_since_epoch().count();
  NameNote noted{name.directory, name.text, ino, until, inodes_.at(ino).is_file};
  noted.directory = inodes_.at(ino).is_directory;
  // A successor would not finish the expiry, so it must check a cached name for all threads.
  if (bus_.now() >= name.expires) noted.spared = name.spared;
  name.note = notebook_->write(noted);
}

void KernelNames::note_removed(const InodeInfo& info) {
  if (notebook_ == nullptr || !notebook_->is_open() || !has_room(info.ino)) return;
  inodes_[info.ino].removed = notebook_->write(RemovedNote{info});
}

// The number of answers is lost. So the kernel's next `forget` of an inode counts for all of them.
std::vector<Ino> KernelNames::inherit() {
  std::vector<Ino> files;
  for (auto& noted : notebook_->inherit<NameNote>()) {
    NameNote& was = noted.value;
    Inode& inode = inodes_[was.ino];
    inode.answers = 1;
    set_type(inode, was.file, was.directory);
    present_[key_of(was.in, was.name)] = was.ino;
    inode.names.push_back({was.in,
                           std::move(was.name),
                           true,
                           {},
                           Instant(Duration(was.until)),
                           std::move(was.spared),
                           std::move(noted.note)});
    if (was.file && is_suspect(inode.names.back())) files.push_back(was.ino);
  }
  was_full_ = true;  // nothing tells whether it was
  return files;
}

void KernelNames::set_type(Inode& inode, bool is_file, bool is_directory) {
  directories_ += size_t{is_directory} - size_t{inode.is_directory};
  inode.is_file = is_file;
  inode.is_directory = is_directory;
}

// A full table drops the inodes whose names have expired.
bool KernelNames::has_room(Ino ino, bool is_directory) {
  const bool keeps = keeps_directories && directories_ < kKeptDirectoriesMax;
  const auto is_full = [&] { return inodes_.size() - (keeps ? directories_ : 0) >= kInodesMax; };
  if (!is_full() || (keeps && is_directory) || inodes_.contains(ino)) return true;
  was_full_ = true;
  if (bus_.now() < next_sweep_) return false;
  next_sweep_ = bus_.now() + kSweepPause;
  if (keeps != keeps_directories) bus_.log(Level::warn, "too many directories; watchers miss some");
  std::erase_if(inodes_, [&](const auto& each) {
    if (is_cached(each.first) || (keeps && each.second.is_directory)) return false;
    unlist(each.first, each.second);
    return true;
  });
  return !is_full();
}

bool KernelNames::may_cache(Ino directory, const std::string& name, const InodeInfo& info) {
  if (info.type != FileType::file && info.type != FileType::directory) return false;
  const auto contended = contended_.find(key_of(directory, name));
  if (contended != contended_.end() && bus_.now() < contended->second) return false;
  const auto inode = inodes_.find(info.ino);
  if (inode == inodes_.end()) return has_room(info.ino, info.type == FileType::directory);
  // With two cached names of one file, a rename between them would not reach the mount.
  if (info.type == FileType::file && has_cached_alias({directory, name, info.ino})) return false;
  std::vector<Name>& names = inode->second.names;
  std::erase_if(names, [this](const Name& each) { return !each.present && !is_suspect(each); });
  return names.size() < kNamesMax || name_of({directory, name, info.ino}) != nullptr;
}

Duration KernelNames::add(Ino directory, const std::string& text, const InodeInfo& info,
                          Duration lasts) {
  if (!may_cache(directory, text, info)) lasts = {};
  drop(directory, text);
  evicted_.forget(info.ino);
  if (!has_room(info.ino, info.type == FileType::directory)) return {};
  Inode& inode = inodes_[info.ino];
  ++inode.answers;
  set_type(inode, info.type == FileType::file, info.type == FileType::directory);
  // The kernel has one name for a directory.
  for (const Name& other : inode.names) {
    if (info.type == FileType::directory && other.present) drop(other.directory, other.text);
  }
  Name* name = name_of({directory, text, info.ino});
  if (name == nullptr) {
    if (inode.names.size() >= kNamesMax) return {};
    name = &inode.names.emplace_back(Name{directory, text});
  }
  name->present = true;
  name->in_doubt = false;
  present_[key_of(directory, text)] = info.ino;
  if (lasts != Duration::zero()) {
    name->given = bus_.now();
    name->expires = bus_.now() + lasts;
    name->spared.clear();
  }
  note(info.ino, *name);
  return lasts;
}

void KernelNames::add(Ino ino) {
  if (has_room(ino)) ++inodes_[ino].answers;
}

// The kernel forgets an inode only when no call uses it, nor anything below it.
void KernelNames::forget(Ino ino, uint64_t answers) {
  const auto inode = inodes_.find(ino);
  if (inode == inodes_.end()) return;
  inode->second.answers -= std::min(answers, inode->second.answers);
  if (inode->second.answers > 0) return;
  unlist(ino, inode->second);
  inodes_.erase(inode);
}

bool KernelNames::drop(Ino directory, const std::string& text) {
  evicted_.forget(directory, text);
  const auto listed = present_.find(key_of(directory, text));
  Name* const name =
      listed == present_.end() ? nullptr : name_of({directory, text, listed->second});
  if (name == nullptr) return false;
  present_.erase(listed);
  name->present = false;
  name->note = {};
  name->expires = std::min(name->expires, bus_.now());
  return true;
}

std::pair<Ino, KernelNames::Name> KernelNames::take(const At& at) {
  evicted_.forget(at.in, last_name(at));
  const Ino ino = find(at);
  Name* const name = name_of({at.in, std::string(last_name(at)), ino});
  if (name == nullptr) return {};
  present_.erase(key_of(at.in, last_name(at)));
  std::pair taken(ino, std::move(*name));
  std::vector<Name>& names = inodes_.at(ino).names;
  names.erase(names.begin() + (name - names.data()));
  return taken;
}

void KernelNames::place(Ino ino, Name name, const At& at) {
  if (ino == 0) return;
  name.directory = at.in;
  name.text = last_name(at);
  present_[key_of(at.in, name.text)] = ino;
  note(ino, name);
  Name* const former = name_of({at.in, name.text, ino});
  (former != nullptr ? *former : inodes_.at(ino).names.emplace_back()) = std::move(name);
}

void KernelNames::remove(const At& at) {
  take(at);
}

void KernelNames::move(const At& from, const At& to, bool exchange) {
  auto [moved, its_name] = take(from);
  auto [other, other_name] = take(to);
  place(moved, std::move(its_name), to);
  if (exchange) place(other, std::move(other_name), from);
}

void KernelNames::follow_move(const At& from, const At& to) {
  const Ino ino = find(from);
  const Name* const former = name_of({from.in, std::string(last_name(from)), ino});
  Name name;
  if (former != nullptr) name.expires = former->expires;
  drop(from.in, std::string(last_name(from)));
  drop(to.in, std::string(last_name(to)));
  place(ino, std::move(name), to);
}

void KernelNames::set_in_doubt(const At& at, bool in_doubt) {
  if (Name* const name = name_of({at.in, std::string(last_name(at)), find(at)})) {
    name->in_doubt = in_doubt;
  }
}

Ino KernelNames::find(const At& at) const {
  const auto listed = present_.find(key_of(at.in, last_name(at)));
  return listed == present_.end() ? 0 : listed->second;
}

Ino KernelNames::find_last(const At& at) {
  const Ino ino = find(at);
  const Name* const name = name_of({at.in, std::string(last_name(at)), ino});
  if (name == nullptr) return evicted_.find(at.in, last_name(at));
  return name->in_doubt ? 0 : ino;
}

Ino KernelNames::parent_of(Ino ino) const {
  const auto inode = inodes_.find(ino);
  if (inode == inodes_.end()) return 0;
  for (const Name& name : inode->second.names) {
    if (name.present) return name.directory;
  }
  return 0;
}

std::optional<NameIn> KernelNames::name_of_inode(Ino ino) const {
  const auto inode = inodes_.find(ino);
  if (inode == inodes_.end()) return std::nullopt;
  const auto present = std::ranges::find_if(inode->second.names, &Name::present);
  if (present == inode->second.names.end()) return std::nullopt;
  return NameIn{present->directory, present->text};
}

std::vector<NameIn> KernelNames::names_of(Ino ino) const {
  std::vector<NameIn> present;
  const auto inode = inodes_.find(ino);
  if (inode == inodes_.end()) return present;
  for (const Name& name : inode->second.names) {
    if (name.present) present.push_back({name.directory, name.text});
  }
  return present;
}

std::vector<CachedName> KernelNames::all() const {
  std::vector<CachedName> present;
  for (const auto& [ino, inode] : inodes_) {
    for (const Name& name : inode.names) {
      if (name.present) present.push_back({name.directory, name.text, ino});
    }
  }
  return present;
}

std::vector<Ino> KernelNames::directories() const {
  std::vector<Ino> inos;
  for (const auto& [ino, inode] : inodes_) {
    if (inode.is_directory) inos.push_back(ino);
  }
  return inos;
}

Trail KernelNames::trail_of(Ino directory, std::string name) const {
  Trail trail = {std::move(name)};
  for (auto inode = inodes_.find(directory);
       inode != inodes_.end() && trail.size() < kWayStepsMax;) {
    const auto present = std::ranges::find_if(inode->second.names, &Name::present);
    if (present == inode->second.names.end()) break;
    trail.push_back(present->text);
    inode = inodes_.find(present->directory);
  }
  return trail;
}

bool KernelNames::is_cached(Ino ino) const {
  const auto inode = inodes_.find(ino);
  const auto lives = [this](const Name& name) { return bus_.now() < name.expires; };
  return inode != inodes_.end() && std::ranges::any_of(inode->second.names, lives);
}

bool KernelNames::has_cached_alias(const CachedName& one) const {
  const auto inode = inodes_.find(one.ino);
  return inode != inodes_.end() && std::ranges::any_of(inode->second.names, [&](const Name& name) {
           return bus_.now() < name.expires &&
                  (name.directory != one.directory || name.text != one.name);
         });
}

bool KernelNames::may_be_below(Ino ino, Ino directory, Ino root) const {
  for (size_t steps = 0; steps < kWayStepsMax && ino != 0 && ino != directory; ++steps) {
    if (ino == root) return false;
    ino = parent_of(ino);
  }
  return true;
}

bool KernelNames::is_on_way(uint32_t pid, const Name& name) const {
  return is_suspect(name) && !std::ranges::contains(name.spared, pid);
}

void KernelNames::add_way(uint32_t pid, Ino ino, std::vector<CachedName>& way) const {
  std::vector<Ino> reached = {ino};
  for (size_t i = 0; i < reached.size(); ++i) {
    const auto inode = inodes_.find(reached[i]);
    if (inode == inodes_.end()) continue;
    for (const Name& name : inode->second.names) {
      if (is_on_way(pid, name)) {
        add_once(way, {name.directory, name.text, inode->first}, kCachedNamesMax);
      }
      // The thread uses a spared name only after a look-up, which checks the names above it.
      if (std::ranges::contains(name.spared, pid)) continue;
      if (name.present || is_suspect(name)) add_once(reached, name.directory, kCachedNamesMax);
    }
  }
}

void KernelNames::add_way(uint32_t pid, const At& at, std::vector<CachedName>& way) const {
  if (const auto inode = inodes_.find(find(at)); inode != inodes_.end()) {
    for (const Name& name : inode->second.names) {
      if (name.directory != at.in || name.text != last_name(at) || !is_on_way(pid, name)) continue;
      add_once(way, {at.in, name.text, inode->first}, kCachedNamesMax);
    }
  }
  add_way(pid, at.in, way);
}

std::vector<CachedName> KernelNames::aliases_of(const CachedName& one) const {
  std::vector<CachedName> aliases;
  const auto inode = inodes_.find(one.ino);
  if (inode == inodes_.end()) return aliases;
  for (const Name& name : inode->second.names) {
    const CachedName alias{name.directory, name.text, one.ino};
    if (is_suspect(name) && alias != one) aliases.push_back(alias);
  }
  return aliases;
}

void KernelNames::contend(const CachedName& name) {
  if (contended_.size() >= kContendedMax) contended_.clear();
  contended_[key_of(name.directory, name.name)] = bus_.now() + kContended;
}

bool KernelNames::must_expire(const CachedName& wanted) {
  const Name* const name = name_of(wanted);
  return name != nullptr && bus_.now() < name->expires;
}

void KernelNames::spare(uint32_t pid, const CachedName& wanted) {
  Name* const name = name_of(wanted);
  if (name == nullptr) return;
  if (name->spared.size() == kSparedMax) name->spared.erase(name->spared.begin());
  add_once(name->spared, pid, kSparedMax);
  if (name->present) note(wanted.ino, *name);
}

void KernelNames::expired(const CachedName& wanted, Instant asked) {
  Name* const name = name_of(wanted);
  if (name == nullptr || name->given >= asked) return;
  name->expires = std::min(name->expires, bus_.now());
  if (name->present) note(wanted.ino, *name);
}

}  // namespace dfs::mount
