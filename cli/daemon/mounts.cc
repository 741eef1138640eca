#include "cli/daemon/mounts.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <random>
#include <vector>

#include "actors/disk/posix_disk.h"
#include "cli/local/mount_table.h"
#include "messages/encoding/crc32c.h"

namespace dfs::cli {

namespace {

namespace fs = std::filesystem;

// Always there, or empty after each start of the machine.
constexpr std::array<std::string_view, 4> kNotDisks = {"/", "/tmp", "/dev/shm", "/run"};

// As it was given, so that it is found again when a link on the way leads nowhere.
std::string key_of(const std::string& path) {
  std::error_code error;
  const fs::path whole = fs::absolute(path, error).lexically_normal();
  std::string text = whole.string();
  while (text.size() > 1 && text.ends_with('/')) text.pop_back();
  return text;
}

bool is_mount_point(const fs::path& path) {
  struct statx found = {};
  const int failed = ::statx(AT_FDCWD, path.c_str(), 0, STATX_TYPE, &found);
  return failed == 0 && (found.stx_attributes & STATX_ATTR_MOUNT_ROOT) != 0;
}

bool is_below(const std::string& path, const std::string& directory) {
  return path == directory || directory == "/" || path.starts_with(directory + "/");
}

std::vector<std::string> places() {
  std::vector<std::string> places;
  if (const char* const given = std::getenv("STATE_DIRECTORY")) {
    const std::string all = given;
    places.push_back(all.substr(0, all.find(':')));
  }
  places.emplace_back("/var/lib/zdfs");
  const char* const state = std::getenv("XDG_STATE_HOME");
  const char* const home = std::getenv("HOME");
  if (state != nullptr && *state == '/') {
    places.push_back(std::string(state) + "/zdfs");
  } else if (home != nullptr && *home == '/') {
    places.push_back(std::string(home) + "/.local/state/zdfs");
  }
  return places;
}

constexpr const char* kNotes = "/mounts/";

std::string note_in(const std::string& place, const std::string& key) {
  std::array<char, 16> name{};
  std::snprintf(name.data(), name.size(), "%08x", crc32c(key));
  return place + kNotes + name.data();
}

// A file of the data directory with a word that goes with the data when it moves.
constexpr const char* kMark = "/mark";

struct Note {
  std::string file;
  std::string path;
  std::string mount;
  std::string mark;  // of the data that was there; empty: none
};

std::optional<Note> read_note(Disk& disk, const std::string& file) {
  const auto text = read_file(disk, file);
  if (!text) return std::nullopt;
  const size_t first = text->find('\n');
  const size_t second = first == text->npos ? first : text->find('\n', first + 1);
  if (second == text->npos) return std::nullopt;
  return Note{file, text->substr(0, first), text->substr(first + 1, second - first - 1),
              text->substr(second + 1)};
}

// The mark of the data in `path`, which gets one if it has none.
std::string mark_of(Disk& disk, const std::string& path) {
  const auto known = read_file(disk, path + kMark);
  if (known.code() != Code::not_found) return known ? *known : "";
  std::random_device random;
  std::string mark;
  for (int i = 0; i < 4; ++i) mark += std::to_string(random());
  mark += '\n';
  return write_file_atomically(disk, path + kMark, mark) ? mark : "";
}

// Whether what is in `path` is what was there when the note was written, and not what a start
// without the disk has left below its mount point.
bool holds_the_data(Disk& disk, const std::string& path, const Note& note) {
  std::error_code error;
  if (!fs::exists(path + "/role", error)) return false;
  if (note.mark.empty()) return true;
  const auto mark = read_file(disk, path + kMark);
  return mark && *mark == note.mark;
}

// Notes of directories that were removed while their disk was there.
void drop_old(Disk& disk, const std::string& place) {
  std::error_code error;
  std::vector<std::string> old;
  for (const fs::directory_entry& entry : fs::directory_iterator(place + kNotes, error)) {
    const std::optional<Note> note = read_note(disk, entry.path());
    if (note && is_mount_point(note->mount) && !fs::exists(note->path, error)) {
      old.push_back(note->file);
    }
  }
  for (const std::string& file : old) fs::remove(file, error);
}

}  // namespace

std::string mount_of(const std::string& path) {
  std::error_code error;
  fs::path place = fs::weakly_canonical(key_of(path), error);
  if (error) place = key_of(path);
  while (place.has_relative_path() && !is_mount_point(place)) place = place.parent_path();
  return place.string();
}

Result<void> check_mounted(const std::string& path) {
  const auto disk = make_posix_disk();
  const std::string key = key_of(path);
  for (const std::string& place : places()) {
    const std::optional<Note> note = read_note(*disk, note_in(place, key));
    if (!note || note->path != key || is_below(mount_of(key), note->mount)) continue;
    if (holds_the_data(*disk, key, *note)) continue;
    return Result<void>(Code::not_found, "its disk is not mounted at " + note->mount +
                                             "; mount it, and start this again. If the disk is "
                                             "gone for good, remove " +
                                             note->file + " to begin with what is there now");
  }
  return {};
}

bool is_on_new_disk(const std::string& path) {
  const auto disk = make_posix_disk();
  const std::string key = key_of(path);
  std::error_code error;
  if (fs::exists(key + "/role", error) || error) return false;
  for (const std::string& place : places()) {
    const std::optional<Note> note = read_note(*disk, note_in(place, key));
    if (!note || note->path != key) continue;
    // A service or a container may get an empty mount point as a bind mount.
    return mount_of(key) == note->mount && is_whole_file_system(note->mount);
  }
  return false;
}

Result<std::vector<std::string>> mounted_of(const std::vector<std::string>& directories) {
  std::vector<std::string> there;
  std::optional<Error> missing;
  for (const std::string& directory : directories) {
    const Result<void> mounted = check_mounted(directory);
    if (mounted) {
      there.push_back(directory);
    } else if (!missing) {
      missing = mounted.error();
      missing->text = "data directory " + directory + ": " + missing->text;
    }
  }
  if (there.empty() && missing) return *missing;
  return there;
}

void remember_mount(const std::string& path) {
  const auto disk = make_posix_disk();
  const std::string key = key_of(path);
  const std::string mount = mount_of(key);
  const bool noted = !std::ranges::contains(kNotDisks, mount);
  const std::string text = key + "\n" + mount + "\n" + (noted ? mark_of(*disk, key) : "");
  bool written = !noted;
  for (const std::string& place : places()) {
    const std::string file = note_in(place, key);
    const auto known = read_file(*disk, file);
    // On the same mount it would be away with it.
    std::error_code unknown;
    const bool useful = !written && !is_below(mount_of(place), mount);
    if (useful && known && *known == text) {
      written = true;
    } else if (useful && (place != "/var/lib/zdfs" || fs::exists(place, unknown)) &&
               disk->make_directories(place + "/mounts") &&
               write_file_atomically(*disk, file, text)) {
      written = true;
      drop_old(*disk, place);
    } else if (known) {
      std::error_code error;
      fs::remove(file, error);  // it tells of another time
    }
  }
}

}  // namespace dfs::cli
