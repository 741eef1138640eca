// `user export`, and what `user import` does with its file.
#pragma once

#include "cli/commands.h"
#include "cli/parsing/people_file.h"

namespace dfs::cli {

struct ImportOptions {
  std::string file;
  bool dry_run = false;
  bool no_home = false;
};

// Both return the exit status.
int refuse_import(Context& context, const std::string& file, std::vector<ImportProblem> problems);
int import_exported(Context& context, const ImportOptions& options, PeopleFile file);

}  // namespace dfs::cli
