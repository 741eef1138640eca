// quota set|show|remove

#include "broker/config.h"
#include "cli/commands.h"
#include "cli/parsing/rights_text.h"
#include "cli/views/nodes_view.h"
#include "messages/pod_users.h"

namespace dfs::cli {

namespace {

struct QuotaOptions {
  std::string path;
  std::string user;
  std::string bytes;
  std::string files;
};

// Fills in whom or what the quota is for; returns how to name that.
Result<std::string> choose_subject(Context& context, const QuotaOptions& options,
                                   SetQuota& request) {
  if (options.path.empty() == options.user.empty()) {
    return Result<std::string>(Code::usage, "give either a directory or --user");
  }
  if (options.user.empty()) {
    auto path = normal_path(options.path);
    if (path) request.path = *path;
    return path;
  }
  const auto owners = parse_owners(options.user, context.owner_finder());
  if (!owners) return owners.error();
  if (!owners->user || owners->group) {
    return Result<std::string>(Code::usage, "--user takes a single user, by name or number");
  }
  request.uid = owners->uid;
  return "user " + options.user;
}

// "10G", "none"; nothing when it is not given.
Result<void> read_limit(const std::string& text, bool& given, uint64_t& limit) {
  given = !text.empty();
  if (!given || text == "none") return {};
  const auto number = parse_size(text);
  if (!number) return number.error();
  limit = *number;
  return {};
}

// A limit of 0 is none: who meant that nothing may be there learns that all may.
std::string set_text(const SetQuota& request, const std::string& subject) {
  std::vector<std::string> unlimited;
  if (request.set_bytes && request.bytes == 0) unlimited.emplace_back("bytes");
  if (request.set_files && request.files == 0) unlimited.emplace_back("files");
  const std::string name = printable(subject);
  if (unlimited.empty()) {
    return "the quota of " + name + " holds from now on; dfsctl quota show tells what is used";
  }
  return "the quota of " + name + " sets no limit of " + joined(unlimited, " or ") +
         " from now on (0 is none); dfsctl quota remove takes all of it away";
}

int send(Context& context, const SetQuota& request, const std::string& subject) {
  const auto reply = context.session().run<SetQuotaReply>(
      [&](Client& client) { return client.set_quota(request); });
  if (!reply) return context.fail(subject, reply.error());
  if (context.json()) {
    JsonLine line;
    line.add("command", context.command).add("at", subject);
    context.print(line.raw("receipt", to_json(reply->receipt)).str());
  } else if (request.remove) {
    context.print(printable(subject) + " has no quota any more");
  } else {
    context.print(set_text(request, subject));
  }
  const bool limits_low_uid =
      !request.remove && request.path.empty() && request.uid <= kImageUidMax;
  if (limits_low_uid && !context.ticket().empty() && context.users().find(kKubernetesUser))
    context.warn(shared_quota_warning(request.uid));
  return context.status();
}

int set_quota(Context& context, const QuotaOptions& options) {
  SetQuota request;
  const auto subject = choose_subject(context, options, request);
  if (!subject) return context.fail(options.path, subject.error());
  const auto bytes = read_limit(options.bytes, request.set_bytes, request.bytes);
  if (!bytes) return context.fail("--bytes", bytes.error());
  const auto files = read_limit(options.files, request.set_files, request.files);
  if (!files) return context.fail("--files", files.error());
  if (!request.set_bytes && !request.set_files) {
    return context.fail("", Error{Code::usage, "give --bytes, --files or both"});
  }
  return send(context, request, *subject);
}

int remove_quota(Context& context, const QuotaOptions& options) {
  SetQuota request;
  request.remove = true;
  const auto subject = choose_subject(context, options, request);
  if (!subject) return context.fail(options.path, subject.error());
  return send(context, request, *subject);
}

class QuotaTable {
 public:
  explicit QuotaTable(Context& context) : context_(context) {}

  void add(const QuotaView& quota) {
    ++count_;
    const bool user = quota.path.empty();
    if (context_.json()) {
      std::string line = to_json(quota);
      if (user)
        line.insert(line.size() - 1, ",\"user\":" + json_quote(context_.owner_name(quota.uid)));
      return context_.print(line);
    }
    table_.add({user ? "user " + context_.users().user(quota.uid) : Context::shown(quota.path),
                human_bytes(quota.bytes_used), quota.bytes == 0 ? "-" : human_bytes(quota.bytes),
                std::to_string(quota.files_used),
                quota.files == 0 ? "-" : std::to_string(quota.files),
                quota.counting ? "counting" : ""});
  }
  size_t count() const { return count_; }
  void print() {
    std::string text = table_.str();
    text.pop_back();
    if (!context_.json()) context_.print(text);
  }

 private:
  using Align = TextTable::Align;
  Context& context_;
  size_t count_ = 0;
  TextTable table_{{{"QUOTA OF"},
                    {"USED", Align::right},
                    {"OF", Align::right},
                    {"FILES", Align::right},
                    {"OF", Align::right},
                    {""}}};
};

int show_quotas(Context& context, const QuotaOptions& options) {
  ListQuotas request;
  if (!options.path.empty()) {
    const auto path = normal_path(options.path);
    if (!path) return context.fail(options.path, path.error());
    request.path = *path;
  }
  QuotaTable table(context);
  do {
    const auto page =
        context.session().run<QuotaList>([&](Client& client) { return client.quotas(request); });
    if (!page) return context.fail(request.path, page.error());
    for (const QuotaView& quota : page->quotas) table.add(quota);
    request.after = page->next;
  } while (!request.after.bytes.empty() && !context.interrupted());
  if (table.count() > 0) {
    table.print();
  } else if (!context.json()) {
    context.print(request.path.empty() ? "there are no quotas"
                                       : "no quota holds for " + Context::shown(request.path));
  }
  return context.status();
}

void declare_quota_commands(Command dfsctl) {
  Command quota = dfsctl.add_group("quota", "how much there may be below a directory, or of a user",
                                   {"dfsctl quota show /films"});

  Command set = quota.add("set", "limit bytes, files or both",
                          {"dfsctl quota set --bytes 10G --files 100000 /films"});
  QuotaOptions& setting = set.runs(set_quota);
  set.option("PATH", setting.path, "the directory");
  set.option("--bytes", setting.bytes, "of all files together, such as 10G; none: no limit");
  set.option("--files", setting.files, "and directories, such as 100000; none: no limit");
  set.option("--user", setting.user, "of all that is this user's; instead of PATH");

  Command remove = quota.add("remove", "limit and count no longer",
                             {"dfsctl quota remove /films", "dfsctl quota remove --user ada"});
  QuotaOptions& removing = remove.runs(remove_quota);
  remove.option("PATH", removing.path, "the directory");
  remove.option("--user", removing.user, "the quota of this user; instead of PATH");

  Command show = quota.add("show", "what is used, and the limits: of all quotas, or those for PATH",
                           {"dfsctl quota show /films", "dfsctl quota show"});
  show.option("PATH", show.runs(show_quotas).path, "the directory");
}
const Registration kQuotaCommands(Section::access, {"quota"}, declare_quota_commands);

}  // namespace

}  // namespace dfs::cli
