#include "actors/monitor/buckets/key_steps.h"

#include <algorithm>
#include <charconv>

#include "actors/monitor/buckets/key_files.h"

namespace dfs {

namespace {

constexpr const char* kKeyPut = "s3:ObjectCreated:Put";
constexpr const char* kKeyDeleted = "s3:ObjectRemoved:Delete";

class StepList {
 public:
  void add(const Event& event) {
    const std::string& topic = event.topic;
    const std::string path = event_field(event, "path");
    const std::string type = event_field(event, "type");
    if (event.fields.contains("s3")) {
      add_marked(event, path);
    } else if (topic == "file-committed" || (topic == "file-made" && type == "file")) {
      add_content(event, path);
    } else if (topic == "name-added") {
      steps_.push_back({Kind::named, &event, kKeyPut, path});
    } else if (topic == "file-renamed" && (type.empty() || type == "directory")) {
      add_rename(event, !type.empty());
    } else if (topic == "version-removed") {
      steps_.push_back({Kind::told, &event, kKeyDeleted, path});
      steps_.back().version = event_field(event, "version");
    } else if (topic == "removed" && event.fields.contains("recursive")) {
      steps_.push_back({Kind::tree, &event, kKeyDeleted, path});
    } else if (topic == "removed" && type.empty() && !has_removed_version()) {
      steps_.push_back({Kind::told, &event, kKeyDeleted, path});
    } else if (topic == "attributes-set") {
      add_tagging(event, path);
    }
  }

  // After an exchange both names exist, so the removals come first.
  std::vector<KeyStep> take() {
    if (exchanges_)
      std::stable_partition(steps_.begin(), steps_.end(), std::mem_fn(&KeyStep::removes));
    return std::move(steps_);
  }

 private:
  using Kind = KeyStep::Kind;

  // The removal of the latest version also removes the file.
  bool has_removed_version() const {
    return !steps_.empty() && steps_.back().event->topic == "version-removed";
  }

  void add_marked(const Event& event, const std::string& path) {
    const std::string how = event_field(event, "s3");
    const bool is_file = event.topic == "file-committed" ||
                         (event.topic == "removed" && !event.fields.contains("type"));
    steps_.push_back({Kind::told, &event,
                      (how.starts_with("Delete") ? "s3:ObjectRemoved:" : "s3:ObjectCreated:") + how,
                      is_file ? path : path + "/", event_number(event, "size"),
                      event_field(event, "etag"), event_field(event, "version_id")});
  }

  void add_content(const Event& event, const std::string& path) {
    Found file{event_number(event, "ino"), {}};
    file.inode.size = event_number(event, "size");
    file.inode.version = event_number(event, "version");
    KeyStep step{Kind::told, &event, kKeyPut, path, file.inode.size, etag_of(file)};
    if (event.topic == "file-made" || event.fields.contains("unfinished")) {
      step.kind = Kind::unfinished;
    } else if (event.fields.contains("copied_from")) {
      step.kind = Kind::named;  // a copy keeps the ETag of its source
      step.name = "s3:ObjectCreated:Copy";
    }
    steps_.push_back(std::move(step));
  }

  void add_rename(const Event& event, bool is_tree) {
    exchanges_ |= event.fields.contains("exchange");
    steps_.push_back(
        {is_tree ? Kind::tree : Kind::named, &event, kKeyPut, event_field(event, "to")});
    steps_.push_back(
        {is_tree ? Kind::tree : Kind::told, &event, kKeyDeleted, event_field(event, "from")});
  }

  void add_tagging(const Event& event, const std::string& path) {
    const std::string tags = std::string(kMetadataPrefix) + kTagsMetadata;
    if (event_field(event, "xattr") == tags) {
      steps_.push_back({Kind::named, &event, "s3:ObjectTagging:Put", path});
    } else if (event_field(event, "xattr_removed") == tags) {
      steps_.push_back({Kind::named, &event, "s3:ObjectTagging:Delete", path});
    }
  }

  std::vector<KeyStep> steps_;
  bool exchanges_ = false;
};

}  // namespace

void mark_key_event(VersionedRows& rows, const std::string& path, const char* how,
                    const KeyEntry& entry) {
  if (rows.level() < kBucketRulesLevel) return;
  for (size_t number = rows.events().size(); number-- > 0;) {
    if (event_field(rows.events()[number], "path") != path) continue;
    rows.add_to_event(number, "s3", how);
    if (!entry.etag.empty()) rows.add_to_event(number, "etag", entry.etag);
    if (!entry.version.empty()) rows.add_to_event(number, "version_id", entry.version);
    return;
  }
}

std::vector<KeyStep> key_steps_of(std::span<const Event> entry) {
  StepList steps;
  for (const Event& event : entry) steps.add(event);
  return steps.take();
}

std::string event_field(const Event& event, const char* name) {
  const auto found = event.fields.find(name);
  return found == event.fields.end() ? std::string() : found->second;
}

uint64_t event_number(const Event& event, const char* name, uint64_t otherwise) {
  const std::string text = event_field(event, name);
  std::from_chars(text.data(), text.data() + text.size(), otherwise);
  return otherwise;
}

}  // namespace dfs
