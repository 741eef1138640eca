#include "tests/sim/everything/ledger.h"

#include <algorithm>

namespace dfs::sim::everything {

namespace {

// The clock of the log may be behind that of a user by so much.
constexpr int64_t kClockSlackMs = 100;

bool has_place_within(const Promise& promise, const std::string& top) {
  return std::ranges::any_of(promise.places, [&](auto& place) { return is_within(place, top); });
}

std::shared_ptr<PromisedContent> content_of(std::string bytes, int64_t written_ms) {
  return std::make_shared<PromisedContent>(PromisedContent{{std::move(bytes)}, written_ms});
}

}  // namespace

bool is_bucket(const std::string& path) {
  return path.starts_with("/s3/") && path.find('/', 4) == std::string::npos;
}

KeyName key_of(const std::string& path) {
  if (!path.starts_with("/s3/") || is_bucket(path)) return {};
  const size_t slash = path.find('/', 4);
  return {path.substr(0, slash), path.substr(slash + 1)};
}

std::string Promise::describe() const {
  std::string text = path();
  for (size_t i = 1; i < places.size(); ++i) text += " or " + places[i];
  if (kind == Kind::version) return "version " + version + " of " + text;
  if (kind == Kind::snapshot) return text + " in snapshot " + at.snapshot;
  if (kind == Kind::history) return text + " at entry " + std::to_string(at.index);
  return text;
}

// ---- claims

Ledger::Claim::Claim(Ledger& ledger, std::vector<std::string> paths)
    : ledger_(ledger), paths_(paths), begun_ms_(ledger.now_ms_()) {
  for (const std::string& path : paths) {
    for (const PromisePointer& name : ledger.names_within(path)) {
      if (!name->content || !name->content->linked) continue;
      for (const PromisePointer& other : ledger.promises_) {
        if (other->content != name->content) continue;
        paths_.insert(paths_.end(), other->places.begin(), other->places.end());
      }
    }
  }
  ledger.claims_.push_back(this);
}

Ledger::Claim::~Claim() {
  end(End::unknown);
  std::erase(ledger_.claims_, this);
}

// Until the answer, the rules may still act on the former state.
void Ledger::Claim::end(End end) {
  const auto effect = std::exchange(effect_, nullptr);
  if (!effect || end == End::refused) return;
  ledger_.let_time_pass();
  effect(end);
}

bool Ledger::is_free(const std::string& path) const {
  return std::ranges::none_of(claims_, [&](const Claim* claim) {
    return std::ranges::any_of(claim->paths_, [&](const std::string& claimed) {
      return is_within(path, claimed) || is_within(claimed, path);
    });
  });
}

// ---- promises

std::vector<PromisePointer> Ledger::promises(
    const std::function<bool(const Promise&)>& wanted) const {
  std::vector<PromisePointer> found;
  for (const PromisePointer& promise : promises_) {
    if (wanted(*promise)) found.push_back(promise);
  }
  return found;
}

std::vector<PromisePointer> Ledger::names_within(const std::string& path) const {
  return promises([&](const Promise& promise) {
    return promise.kind == Promise::Kind::name && has_place_within(promise, path);
  });
}

PromisePointer Ledger::name_at(const std::string& path) const {
  for (const PromisePointer& name : names_within(path)) {
    if (name->path() == path) return name;
  }
  return nullptr;
}

Promise& Ledger::add(Promise promise) {
  promise.told_ms = now_ms_();
  return *promises_.emplace_back(std::make_shared<Promise>(std::move(promise)));
}

// A reader may be looking at one of them.
void Ledger::give_up(const std::function<bool(const Promise&)>& which) {
  for (const PromisePointer& promise : promises(which)) {
    promise->may_be_gone = true;
    drop(promise);
  }
}

void Ledger::forget_names(const std::string& path) {
  for (const PromisePointer& name : names_within(path)) drop(name);
}

// ---- what rules may do

// Like Amazon, a rule counts from the next midnight.
int64_t Ledger::due_ms(const std::string& path, int64_t from_ms, uint32_t Expiry::*days) const {
  int64_t due = kNeverMs;
  for (const Rule& rule : rules_) {
    if (rule.ended_ms != kNeverMs || rule.expiry.*days == 0 || from_ms == kNeverMs) continue;
    if (!path.starts_with(rule.bucket + "/" + rule.expiry.prefix)) continue;
    const int64_t midnight = (from_ms - kClockSlackMs + day_ms_ - 1) / day_ms_ * day_ms_;
    due = std::min(due, midnight + rule.expiry.*days * day_ms_);
  }
  return due;
}

void Ledger::let_time_pass() {
  const int64_t now = now_ms_();
  for (const PromisePointer& each : promises_) {
    Promise& promise = *each;
    if (promise.may_be_gone || !promise.content) continue;
    int64_t due = promise.kept_until_ms;
    if (promise.kind == Promise::Kind::name) {
      const int64_t born_ms = std::max(promise.named_ms, promise.content->written_ms);
      for (const std::string& place : promise.places) {
        due = std::min(due, due_ms(place, born_ms, &Expiry::days));
      }
    } else if (promise.kind == Promise::Kind::version) {
      const int64_t hidden_ms = due_ms(promise.path(), promise.named_ms, &Expiry::days);
      if (hidden_ms <= now) promise.replaced_ms = std::min(promise.replaced_ms, hidden_ms);
      due = due_ms(promise.path(), promise.replaced_ms, &Expiry::former_days);
    }
    promise.may_be_gone = due <= now;
  }
}

// The versions at these paths may be former ones from now on.
void Ledger::note_replacement(const std::vector<std::string>& paths) {
  for (const PromisePointer& promise : promises_) {
    if (promise->kind != Promise::Kind::version) continue;
    if (std::ranges::none_of(paths, [&](auto& path) { return has_place_within(*promise, path); })) {
      continue;
    }
    promise->replaced_ms = std::min(promise->replaced_ms, now_ms_());
  }
}

// The new rule may act before the answer comes.
void Ledger::will_set_expiry(Claim& claim, std::string bucket, Expiry expiry) {
  const size_t place = rules_.size();
  rules_.push_back({bucket, std::move(expiry)});
  claim.effect_ = [=, this](End end) {
    if (end != End::done) return;
    for (Rule& rule : rules_) {
      if (rule.bucket == bucket && rule.certain) rule.ended_ms = std::min(rule.ended_ms, now_ms_());
    }
    rules_[place].certain = true;
  };
}

// Only a bucket that stays a bucket keeps its rules.
void Ledger::move_rules(const std::string& from, const std::string& to, End end) {
  for (size_t i = 0, count = rules_.size(); i < count; ++i) {
    if (rules_[i].bucket != from || rules_[i].ended_ms != kNeverMs) continue;
    if (is_bucket(to)) rules_.push_back({to, rules_[i].expiry, rules_[i].certain});
    if (end == End::done) rules_[i].ended_ms = now_ms_();
  }
}

// ---- what users do

void Ledger::will_store(Claim& claim, const std::vector<NewFile>& files) {
  note_replacement(claim.paths_);
  claim.effect_ = [&files, begun_ms = claim.begun_ms_, this](End end) {
    for (const NewFile& file : files) stored(file, end, begun_ms);
  };
}

void Ledger::stored(const NewFile& file, End end, int64_t begun_ms) {
  const PromisePointer before = name_at(file.path);
  if (before) written(before, file.bytes, end, begun_ms);
  if (end != End::done) return;
  if (before) before->may_be_gone = false;
  const auto promise = [&](Promise::Kind kind) -> Promise& {
    return add({.kind = kind,
                .places = {file.path},
                .content = content_of(file.bytes, begun_ms),
                .named_ms = begun_ms});
  };
  if (!before) promise(Promise::Kind::name);
  if (!file.version.empty()) promise(Promise::Kind::version).version = file.version;
  if (file.index == 0 || history_ms_ == 0 || forgettings_ > 0 || forgotten_ms_ >= begun_ms) return;
  Promise& past = promise(Promise::Kind::history);
  past.at.index = file.index;
  past.kept_until_ms = begun_ms + history_ms_ - kClockSlackMs;
}

void Ledger::will_write(Claim& claim, const PromisePointer& file, std::string after) {
  note_replacement(claim.paths_);
  claim.effect_ = [file, after = std::move(after), begun_ms = claim.begun_ms_, this](End end) {
    written(file, after, end, begun_ms);
  };
}

void Ledger::written(const PromisePointer& file, std::string bytes, End end, int64_t begun_ms) {
  PromisedContent& content = *file->content;
  if (end == End::done) {
    content.choices.clear();
    content.written_ms = begun_ms;
  }
  content.choices.push_back(std::move(bytes));
  for (const PromisePointer& name : promises_) {
    if (name->content == file->content) name->told_ms = now_ms_();
  }
}

void Ledger::will_make_directory(Claim& claim, std::string path, bool fixed) {
  claim.effect_ = [=, this](End end) {
    if (end == End::done) add({.places = {path}, .fixed = fixed});
  };
}

void Ledger::will_link(Claim& claim, const PromisePointer& file, std::string to) {
  file->content->linked = true;
  claim.effect_ = [=, begun_ms = claim.begun_ms_, this](End end) {
    if (end == End::done) add({.places = {to}, .content = file->content, .named_ms = begun_ms});
  };
}

void Ledger::will_rename(Claim& claim, std::string from, std::string to) {
  note_replacement({from, to});
  claim.effect_ = [=, begun_ms = claim.begun_ms_, this](End end) {
    forget_names(to);
    renamed(from, to, end, begun_ms);
    move_rules(from, to, end);
  };
}

// Each name at and below `from` is new, and so its age begins again.
void Ledger::renamed(const std::string& from, const std::string& to, End end, int64_t begun_ms) {
  for (const PromisePointer& name : names_within(from)) {
    const bool is_sure = end == End::done && name->places.size() == 1;
    if (is_sure) name->named_ms = begun_ms;
    if (is_sure && name->path() == from) name->may_be_gone = false;
    name->told_ms = now_ms_();
    for (const std::string& place : std::exchange(name->places, {})) {
      const bool moves = is_within(place, from);
      if (!moves || end != End::done) name->places.push_back(place);
      if (moves) name->places.push_back(to + place.substr(from.size()));
    }
  }
}

void Ledger::will_remove(Claim& claim, std::string path) {
  note_replacement({path});
  claim.effect_ = [=, this](End) { forget_names(path); };
}

void Ledger::will_snapshot(Claim& claim, std::string name, std::string path) {
  claim.effect_ = [=, this](End end) {
    if (end != End::done) return;
    for (const PromisePointer& each : names_within(path)) {
      if (!each->is_certain() || !each->content) continue;
      add({.kind = Promise::Kind::snapshot,
           .places = each->places,
           .content = content_of(each->content->choices.front(), 0),
           .at = {.snapshot = name},
           .may_be_gone = each->may_be_gone});
    }
  };
}

// Renames may have brought any file below the directory of the request.
void Ledger::will_forget_history(Claim& claim) {
  give_up([](const Promise& promise) { return promise.kind == Promise::Kind::history; });
  ++forgettings_;
  claim.effect_ = [this](End end) {
    if (end == End::done) --forgettings_;
    forgotten_ms_ = now_ms_();
  };
}

// A rule that has ended since then is back. What it may have removed may be back without its bytes.
void Ledger::go_back_to(int64_t state_ms) {
  let_time_pass();
  const int64_t since_ms = state_ms - kClockSlackMs;
  give_up(
      [&](const Promise& promise) { return promise.may_be_gone || promise.told_ms >= since_ms; });
  for (Rule& rule : rules_) {
    if (rule.ended_ms >= since_ms) rule.ended_ms = kNeverMs;
  }
}

}  // namespace dfs::sim::everything
