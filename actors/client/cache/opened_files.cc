#include "actors/client/cache/opened_files.h"

namespace dfs {

const OpenFileReply* OpenedFiles::find(const std::string& path) const {
  if (heard_ == 0 || heard_ < own_change_) return nullptr;
  const Instant now = bus_.now();
  if (now - last_heard_ > kSilenceMax) return nullptr;
  const auto file = files_.find(path);
  if (file == files_.end() || !file->second.answered) return nullptr;
  return now - file->second.since > kKeptFor ? nullptr : &file->second.answer;
}

uint64_t OpenedFiles::asks(const std::string& path) {
  if (files_.size() >= kFilesMax) files_.clear();
  files_[path] = {.question = ++questions_, .since = bus_.now()};
  return questions_;
}

void OpenedFiles::keep(const std::string& path, uint64_t question, const OpenFileReply& answer) {
  const auto file = files_.find(path);
  if (file == files_.end() || file->second.question != question) return;
  // An event names one path only, and slices need questions anyway.
  if (answer.info.links > 1 || answer.info.sliced) return;
  file->second.answered = true;
  file->second.answer = answer;
}

void OpenedFiles::forget(const std::string& path) {
  files_.erase(path);
  const std::string below = path == "/" ? path : path + "/";
  auto file = files_.lower_bound(below);
  while (file != files_.end() && file->first.starts_with(below)) file = files_.erase(file);
}

// What names no path may be about any.
void OpenedFiles::hear(const Event& event) {
  bool named = false;
  for (const char* const name : {"path", "from", "to"}) {
    const auto field = event.fields.find(name);
    if (field == event.fields.end()) continue;
    forget(field->second);
    named = true;
  }
  if (!named || event.topic == "name-added") files_.clear();
}

void OpenedFiles::hear(const ReadEventsReply& page) {
  for (const Event& event : page.events) hear(event);
  heard_ = std::max(heard_, page.next);
  if (!page.more) last_heard_ = bus_.now();
}

}  // namespace dfs
