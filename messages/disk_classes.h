// A data directory has a class, such as "ssd". A pool that names a class uses only such
// directories.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "messages/message.h"

namespace dfs {

inline constexpr size_t kClassBytesMax = 32;
inline constexpr size_t kClassesMax = 16;  // of one node
// In a request: the pool shall use every disk. No directory has this class.
inline constexpr std::string_view kAnyClass = "any";

// Why a directory cannot have this class; null: it can.
inline const char* bad_class(std::string_view name) {
  constexpr std::string_view kLetters = "abcdefghijklmnopqrstuvwxyz0123456789-_";
  if (name.empty() || name.size() > kClassBytesMax ||
      name.find_first_not_of(kLetters) != std::string_view::npos) {
    return "a class is 1 to 32 small letters, digits, '-' and '_', such as ssd";
  }
  return name == kAnyClass ? "\"any\" stands for all classes; choose another word" : nullptr;
}

// The working directories of one class in a node, as the map has them.
struct ClassSize {
  std::string name;
  uint64_t total_bytes = 0;
  DFS_FIELDS(name, total_bytes)
};

// The part of the free space that writers do not get.
struct KeptSpace {
  uint64_t for_repairs = 0;  // work that frees space may use it too
  uint64_t for_node = 0;     // no block gets it
  DFS_FIELDS(for_repairs, for_node)
};

// The same directories in a heartbeat.
struct ClassSpace {
  std::string name;
  uint64_t total_bytes = 0;
  uint64_t used_bytes = 0;
  bool accepts_writes = true;
  KeptSpace kept = {};
  DFS_FIELDS(name, total_bytes, used_bytes, accepts_writes, kept)

  uint64_t free_bytes() const { return total_bytes - std::min(used_bytes, total_bytes); }
};

inline std::vector<ClassSize> sizes_of(const std::vector<ClassSpace>& classes) {
  std::vector<ClassSize> sizes;
  sizes.reserve(classes.size());
  for (const ClassSpace& each : classes) sizes.push_back({each.name, each.total_bytes});
  return sizes;
}

inline const char* bad_classes(const std::vector<ClassSize>& classes) {
  if (classes.size() > kClassesMax) return "more than 16 classes";
  for (const ClassSize& each : classes) {
    if (const char* why = bad_class(each.name)) return why;
  }
  return nullptr;
}

// Null if the node has no such class.
template <class Class>
const Class* find_class(const std::vector<Class>& classes, std::string_view name) {
  const auto found = std::find_if(classes.begin(), classes.end(),
                                  [&](const Class& each) { return each.name == name; });
  return found == classes.end() ? nullptr : &*found;
}

// "hdd,ssd"
inline std::string class_names(const std::vector<ClassSize>& classes) {
  std::string names;
  for (const ClassSize& each : classes) names.append(names.empty() ? "" : ",").append(each.name);
  return names;
}

}  // namespace dfs
