// health files|accept-loss
#include "cli/commands/cluster/health_files.h"

#include "actors/client/ask.h"
#include "cli/commands.h"
#include "messages/cluster/troubled_files.h"

namespace dfs::cli {

namespace {

Result<TroubledFileList> troubled_page(Context& context, const ListTroubledFiles& request) {
  return context.session().run<TroubledFileList>(
      [&](Client& client) { return ask_monitor(client, request); });
}

std::string troubled_line(const TroubledFile& file) {
  std::string line = (file.lost ? "lost        " : "unreadable  ") + printable(file.path);
  if (!file.snapshot.empty()) line += ", in snapshot " + printable(file.snapshot);
  if (!file.version.empty()) line += ", version " + printable(file.version);
  return line;
}

std::string troubles_summary(const Context& context, const TroubledFileList& list) {
  const FileTroubles& all = list.troubles;
  if (context.json()) {
    JsonLine line;
    line.add("command", context.command).add("unlisted", list.unlisted);
    return line.raw("troubles", to_json(all)).str();
  }
  std::string text =
      counted(all.unreadable, "file") + " out of reach, " + std::to_string(all.lost) + " lost";
  if (list.unlisted > 0)
    text += "; dfsctl fsck names the " + std::to_string(list.unlisted) + " that are not listed";
  return all.counting ? text + "; the count has not ended, so ask again soon" : text;
}

int list_troubled_files(Context& context) {
  ListTroubledFiles request;
  do {
    const Result<TroubledFileList> page = troubled_page(context, request);
    if (!page) return context.fail("", page.error());
    for (const TroubledFile& file : page->files)
      context.print(context.json() ? to_json(file) : troubled_line(file));
    if (page->next.empty()) context.summary(troubles_summary(context, *page));
    request.after = page->next;
  } while (!request.after.empty() && !context.reader_left());
  return context.status();
}

int offer_acceptance(Context& context) {
  const Result<TroubledFileList> page = troubled_page(context, {"", 1});
  if (!page) return context.fail("", page.error());
  context.print(troubles_summary(context, *page));
  if (!context.json() && page->troubles.lost > 0) {
    context.print(
        "nothing was changed. Save the list of dfsctl health files, then run: "
        "dfsctl health accept-loss --confirm " +
        std::to_string(page->troubles.lost));
  }
  return context.status();
}

int accept_lost_files(Context& context, const AcceptLoss& request) {
  if (request.files == 0) return offer_acceptance(context);
  const auto accepted = context.session().run<LossAccepted>(
      [&](Client& client) { return ask_monitor(client, request); });
  if (!accepted) return context.fail("", accepted.error());
  if (context.json()) {
    JsonLine line;
    context.print(line.add("command", context.command).add("files", accepted->files).str());
  } else if (accepted->files == 0) {
    context.print("no file is lost, so nothing was changed");
  } else {
    context.print("the loss of " + counted(accepted->files, "file") +
                  " is accepted. Nothing was removed; dfsctl fsck still names what is lost");
  }
  return context.status();
}

}  // namespace

void declare_health_files(Command health) {
  health.add("files", "list the files that are out of reach or lost", {"dfsctl health files"})
      .runs(list_troubled_files);
  Command accept =
      health.add("accept-loss", "take the lost files out of the health",
                 {"dfsctl health accept-loss", "dfsctl health accept-loss --confirm 25"});
  AcceptLoss& request = accept.runs(accept_lost_files);
  accept.option("--confirm", request.files, "the number of lost files; without it, nothing changes")
      .whole_number(1)
      .type_name("COUNT");
}

}  // namespace dfs::cli
