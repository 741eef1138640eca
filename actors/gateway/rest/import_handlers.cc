// Imports users and groups from a CSV file.
#include "actors/client/sheets/user_sheet.h"
#include "actors/gateway/rest/admin_views.h"
#include "actors/gateway/rest/handlers.h"

namespace dfs::gateway {

namespace {

constexpr size_t kImportBytesMax = 1 << 20;
// Each new user costs the hash of a password, and a request must end within a proxy's patience.
constexpr size_t kUsersPerImport = 25;

Task<Result<UserSheet>> user_sheet_in(Call call) {
  // Only an administrator may make the gateway read so much.
  DFS_AWAIT_OK(call.client().status());
  DFS_AWAIT_VALUE(const std::string bytes, small_body(call, kImportBytesMax));
  const auto sheet = std::make_shared<Result<UserSheet>>(UserSheet());
  const std::function<void()> read = [sheet, bytes] { *sheet = read_user_sheet(bytes); };
  DFS_AWAIT_OK(run(call.client().bus(), read));
  co_return std::move(*sheet);
}

ImportedUserView view_of_step(const ImportStep& step) {
  const ImportedUser& wanted = step.wanted;
  return {wanted.user, step.there ? "change" : "add", name_of(step.role()), wanted.groups, "", ""};
}

}  // namespace

Answered import_users(Call call) {
  DFS_AWAIT_VALUE(UserSheet sheet, user_sheet_in(call));
  DFS_AWAIT_VALUE(const ImportPlan plan,
                  plan_import(call.client(), sheet.users, call.session->user));
  ImportView view;
  view.ignored = sheet.ignored;
  sheet.problems.insert(sheet.problems.end(), plan.problems.begin(), plan.problems.end());
  std::ranges::stable_sort(sheet.problems, {}, &ImportProblem::row);
  for (const ImportProblem& bad : sheet.problems) view.problems.push_back({bad.row, bad.text});
  const bool dry_run = call.request->flag("dry_run");
  if (!view.problems.empty()) co_return json_response(view, dry_run ? 200 : 400);
  if (dry_run) {
    for (const ImportStep& step : plan.steps) {
      if (step.changes()) view.users.push_back(view_of_step(step));
    }
    view.new_groups = plan.new_groups;
    co_return json_response(view);
  }
  const ImportedPart part = DFS_AWAIT(import_part(call.client(), plan, kUsersPerImport));
  // The answer is the only place with the passwords, so a later failure must not replace it.
  if (part.failure && part.done.empty()) co_return *part.failure;
  for (const ImportedPart::Done& done : part.done) {
    view.users.push_back(view_of_step(done.step));
    view.users.back().password = done.made_up_password;
    view.users.back().remark = done.remark;
  }
  view.more = !part.finished;
  if (part.finished) view.new_groups = plan.new_groups;
  if (part.failure) view.trouble = part.failure->text;
  co_return json_response(view);
}

}  // namespace dfs::gateway
