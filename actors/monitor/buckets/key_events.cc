#include "actors/monitor/buckets/key_events.h"

#include <algorithm>
#include <set>

#include "actors/monitor/buckets/key_files.h"
#include "actors/monitor/buckets/key_steps.h"
#include "actors/monitor/buckets/operations.h"
#include "actors/monitor/rows/past_rows.h"
#include "actors/monitor/tree/former_rules.h"
#include "actors/replica/event_rows.h"

namespace dfs {

namespace {

// These keep a page small, and the head free for other requests.
constexpr size_t kKeyEventsMax = 256;
constexpr size_t kKeyEventBytesMax = 256 * 1024;
constexpr size_t kLooksIntoPastMax = 256;
constexpr uint32_t kTreeKeysAtOnce = 100;

// Which events a reader wants: those of one filter in one bucket, or those of a target.
class EventWishes {
 public:
  using Rules = std::vector<EventRule>;

  EventWishes(Rows& rows, const ReadKeyEvents& request)
      : rows_(rows),
        top_(request.bucket),
        base_(top_.substr(0, top_.rfind('/') + 1)),
        fixed_{EventRule{.filter = request.filter}} {}
  EventWishes(Rows& rows, const TargetName& target)
      : rows_(rows),
        top_(target.path),
        base_(top_ == "/" ? top_ : top_ + "/"),
        target_(target.name) {}

  // Empty if the path is in none of the reader's buckets.
  std::string bucket_of(const std::string& path) const {
    const bool is_inside = path.size() > base_.size() && is_within(path, top_);
    return is_inside ? path.substr(0, path.find('/', base_.size())) : std::string();
  }

  // As they were after this entry. The result lasts until the next call.
  Result<const Rules*> rules_of(const std::string& bucket, LogIndex entry) {
    if (target_.empty()) return &fixed_;
    Known& known = known_[bucket];
    if (entry >= known.from && entry < known.until) return &known.rules;
    DFS_VALUE(const RulesOfThen then, rules_after(rows_, bucket, entry));
    known = {entry, then.ended, {}};
    if (then.document.empty()) return &known.rules;
    DFS_VALUE(EventRules all, decode<EventRules>(then.document));
    for (EventRule& rule : all.rules) {
      if (rule.target == target_) add_spellings(std::move(rule), known.rules);
    }
    return &known.rules;
  }

 private:
  // Amazon wants a prefix and a suffix as the query of a URL has them. MinIO wants them plain.
  static void add_spellings(EventRule rule, Rules& rules) {
    const std::set<std::string> prefixes{rule.filter.prefix, query_value_in(rule.filter.prefix)};
    const std::set<std::string> suffixes{rule.filter.suffix, query_value_in(rule.filter.suffix)};
    for (const std::string& prefix : prefixes) {
      for (const std::string& suffix : suffixes) {
        rule.filter.prefix = prefix;
        rule.filter.suffix = suffix;
        rules.push_back(rule);
      }
    }
  }

  struct Known {
    LogIndex from = 0;
    LogIndex until = 0;
    Rules rules;
  };

  Rows& rows_;
  const std::string top_;
  const std::string base_;    // what stands before the name of a bucket
  const std::string target_;  // empty: `fixed_` counts
  const Rules fixed_;
  std::map<std::string, Known> known_;
};

class KeyEventReader {
 public:
  KeyEventReader(Rows& rows, LogEnd end, EventWishes& wishes, const Requester& who)
      : rows_(rows), end_(end), wishes_(wishes), who_(who) {}

  Result<KeyEventPage> read(const EventPlace& from) {
    DFS_VALUE(const ReadEventsReply log, read_log(from.entry));
    page_.next = {log.next + 1};
    page_.more = log.more;
    for (const Event& event : log.events) {
      if (event.fields.contains("modified_ns")) dated_[event_field(event, "path")] = &event;
    }
    for (auto first = log.events.begin(); first != log.events.end() && !ended_;) {
      const auto is_later = [&](const Event& event) { return event.index != first->index; };
      const auto behind = std::find_if(first, log.events.end(), is_later);
      DFS_CHECK(
          add_entry({first, behind}, first->index == from.entry ? from : EventPlace{first->index}));
      first = behind;
    }
    return std::move(page_);
  }

 private:
  using Kind = KeyStep::Kind;
  using Rules = EventWishes::Rules;

  Result<ReadEventsReply> read_log(LogIndex entry) {
    const auto is_wanted = [&](const EventRow& row) {
      return std::ranges::any_of(row.fields, [&](const auto& field) {
        const bool is_path = field.first == "path" || field.first == "from" || field.first == "to";
        return is_path && !wishes_.bucket_of(field.second).empty();
      });
    };
    const ReadEvents query{std::max<LogIndex>(entry, 1) - 1};
    Result<ReadEventsReply> log = read_events(rows_, end_.applied, query, EventChoice{is_wanted});
    if (log.code() != Code::expired) return log;
    page_.lost = log.error().text.substr(0, log.error().text.find(':'));
    return read_events(rows_, end_.applied, query, EventChoice{is_wanted, {}, true});
  }

  Result<void> add_entry(std::span<const Event> events, EventPlace place) {
    const std::vector<KeyStep> steps = key_steps_of(events);
    for (; place.step < steps.size() && !ended_; place = {place.entry, place.step + 1}) {
      const bool is_full = page_.events.size() >= kKeyEventsMax || bytes_ >= kKeyEventBytesMax ||
                           looks_ >= kLooksIntoPastMax;
      if (is_full) end_at(place, true);
      if (!is_full) DFS_CHECK(add_step(steps[place.step], place));
    }
    return {};
  }

  Result<void> add_step(KeyStep step, const EventPlace& place) {
    const std::string bucket = wishes_.bucket_of(step.path);
    if (bucket.empty()) return {};
    const std::string key = step.path.substr(std::min(bucket.size() + 1, step.path.size()));
    if (key.substr(0, key.find('/')) == kUploadsDirectory) return {};
    DFS_VALUE(const Rules* const rules, wishes_.rules_of(bucket, state_of(step)));
    if (step.kind == Kind::tree) {
      return add_tree(step, {bucket, key.empty() ? key : key + "/"}, *rules, place);
    }
    const EventRule* const rule = first_fit(*rules, step.name, key);
    if (rule == nullptr || key.empty()) return {};
    DFS_VALUE(bool counts, may_list(step));
    if (counts && step.kind == Kind::unfinished) {
      DFS_VALUE(counts, is_last_write(*step.event, place));
    } else if (counts && step.kind == Kind::named) {
      DFS_VALUE(counts, describe_file(step));
    }
    if (counts) add_event(step, {bucket, key}, *rule, place);
    return {};
  }

  // Lists the directory as it was, one piece at a time.
  Result<void> add_tree(KeyStep step, const KeyName& top, const Rules& rules, EventPlace place) {
    std::vector<std::string> prefixes;
    for (const EventRule& rule : rules) {
      const std::string& own = rule.filter.prefix;
      const bool meets = own.starts_with(top.key) || top.key.starts_with(own);
      if (meets && rule.filter.has_name(step.name)) prefixes.push_back(std::max(own, top.key));
    }
    if (prefixes.empty()) return {};
    const std::string& prefix = prefixes.size() == 1 ? prefixes[0] : top.key;
    PastRows then(rows_.table(), {state_of(step)}, end_.applied);
    DFS_VALUE(const bool is_known, knows(then, step.path));
    if (!is_known) return {};
    looks_ += kTreeKeysAtOnce;
    const Result<KeyList> list = list_keys(
        then, {.bucket = top.bucket, .prefix = prefix, .from = place.key, .limit = kTreeKeysAtOnce},
        who_);
    if (list.code() == Code::denied || leads_nowhere(list.code())) return {};
    if (!list) return list.error();
    for (const KeyEntry& entry : list->entries) {
      const EventRule* const rule = first_fit(rules, step.name, entry.key);
      if (rule == nullptr || entry.key.ends_with('/')) continue;
      step.size = step.removes() ? 0 : entry.size;
      step.etag = step.removes() ? "" : entry.etag;
      add_event(step, {top.bucket, entry.key}, *rule, place);
    }
    if (list->more) end_at({place.entry, place.step, list->from}, true);
    return {};
  }

  void add_event(const KeyStep& step, const KeyName& name, const EventRule& rule,
                 const EventPlace& place) {
    std::string user = event_field(*step.event, "by");
    if (!who_.admin && user != who_.user) user.clear();
    bytes_ += name.key.size() + rule.id.size();
    page_.events.push_back({{place.entry, place.step, name.key},
                            step.name,
                            name.bucket.substr(name.bucket.rfind('/') + 1),
                            step.event->time_ms,
                            std::move(user),
                            step.size,
                            step.etag,
                            step.version,
                            rule.id});
  }

  // A directory that the entry made or removed exists on only one side of it.
  Result<bool> may_list(const KeyStep& step) {
    if (who_.admin) return true;
    const std::string directory = step.path.substr(0, step.path.rfind('/', step.path.size() - 2));
    const LogIndex entry = step.event->index;
    for (const LogIndex state : {state_of(step), step.removes() ? entry : entry - 1}) {
      PastRows then(rows_.table(), {state}, end_.applied);
      DFS_VALUE(const bool is_known, knows(then, directory));
      if (!is_known) return false;
      const Result<Found> found = find(then, directory, who_);
      if (found) return may(who_, found->inode, kMayRead | kMaySearch);
      if (found.code() == Code::denied) return false;
      if (!leads_nowhere(found.code())) return found.error();
    }
    return false;
  }

  // The log does not tell of a close that had nothing to write. So this waits for the next write,
  // and ends the page meanwhile. A program that sets the time of a file has finished it.
  Result<bool> is_last_write(const Event& event, const EventPlace& place) {
    const int64_t silent_ms = event.time_ms + kWriterSilenceMs;
    for (const Moment& at : {Moment{event.index}, Moment{0, silent_ms}}) {
      ++looks_;
      PastRows then(rows_.table(), at, end_.applied);
      DFS_VALUE(const auto inode, then.get<InodeRow>(keys::inode(event_number(event, "ino"))));
      const bool goes_on = inode && inode->version > event_number(event, "version", 1);
      if (goes_on && then.check_known("/")) return false;
    }
    const auto dated = dated_.find(event_field(event, "path"));
    if (dated != dated_.end() && dated->second > &event) return true;
    // The clock may have stepped back.
    if (std::abs(end_.now_ms - event.time_ms) >= kWriterSilenceMs) return true;
    end_at(place, false);
    return false;
  }

  // False if it is no file. Without history, the present file stands for it.
  Result<bool> describe_file(KeyStep& step) {
    ++looks_;
    PastRows then(rows_.table(), {step.event->index}, end_.applied);
    Rows& rows = then.check_known(step.path) ? then : rows_;
    const Result<Found> file = find(rows, step.path, superuser());
    if (!file) return leads_nowhere(file.code()) ? Result<bool>(true) : file.error();
    step.size = file->inode.size;
    step.etag = etag_of(*file);
    return file->inode.type == FileType::file;
  }

  Result<bool> knows(PastRows& then, const std::string& path) {
    ++looks_;
    const Result<void> known = then.check_known(path);
    if (known.code() != Code::expired) return known ? Result<bool>(true) : known.error();
    page_.lost = "the heads have forgotten the history of a directory that has changed";
    return false;
  }

  // The entry after which the keys of the step were there.
  static LogIndex state_of(const KeyStep& step) {
    return step.event->index - (step.removes() ? 1 : 0);
  }

  static const EventRule* first_fit(const Rules& rules, const std::string& name,
                                    const std::string& key) {
    const auto fits = [&](const EventRule& rule) { return rule.filter.fits(name, key); };
    const auto found = std::ranges::find_if(rules, fits);
    return found == rules.end() ? nullptr : &*found;
  }

  void end_at(EventPlace place, bool more) {
    page_.next = std::move(place);
    page_.more = more;
    ended_ = true;
  }

  Rows& rows_;
  const LogEnd end_;
  EventWishes& wishes_;
  const Requester& who_;
  KeyEventPage page_;
  std::map<std::string, const Event*> dated_;  // the last event that sets the time of a path
  size_t bytes_ = 0;
  size_t looks_ = 0;
  bool ended_ = false;
};

}  // namespace

Result<KeyEventPage> read_key_events(Rows& rows, LogEnd end, const ReadKeyEvents& request,
                                     const Requester& who) {
  const std::string start = request.bucket + "/" + request.filter.prefix;
  DFS_CHECK(check_within(who, start.substr(0, start.rfind('/'))));
  EventWishes wishes(rows, request);
  return KeyEventReader(rows, end, wishes, who).read(request.place);
}

Result<KeyEventPage> read_target_events(Rows& rows, LogEnd end, const ReadTargetEvents& request) {
  EventWishes wishes(rows, request.target);
  const Requester all = superuser();
  return KeyEventReader(rows, end, wishes, all).read(request.place);
}

}  // namespace dfs
