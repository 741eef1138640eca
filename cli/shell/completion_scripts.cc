#include "cli/shell/completion_scripts.h"

namespace dfs::cli {

namespace {

// dfsctl quotes the replies (completion_words.h). The script must not expand them, not even as
// patterns.
constexpr const char* kBash =
    R"script(# Completion of dfsctl for bash. Where it is wanted, as in ~/.bashrc:
#   eval "$(dfsctl completion bash)"
_dfsctl() {
  mapfile -t COMPREPLY < <("${COMP_WORDS[0]}" complete --line -- \
    "${COMP_LINE:0:COMP_POINT}" "${2-${COMP_WORDS[COMP_CWORD]}}" "${COMP_TYPE-}" 2>/dev/null)
  if [[ ${COMPREPLY[0]-} == */ ]]; then
    compopt -o nospace 2>/dev/null
  fi
  return 0
}
complete -F _dfsctl dfsctl
)script";

constexpr const char* kZsh = R"script(#compdef dfsctl
# Completion of dfsctl for zsh. As a file _dfsctl in a directory of $fpath, or in ~/.zshrc:
#   eval "$(dfsctl completion zsh)"
_dfsctl() {
  local -a words_found ends_found
  local word quote=$compstate[quote]
  local current=$quote$PREFIX${quote#\$}
  local -a typed=("${(@Q)words[2,CURRENT-1]}" "${(Q)current}")
  while IFS= read -r -d '' word; do
    if [[ $quote == [\'\"] && $word == *[[:INVALID:][:INCOMPLETE:]]* ]]; then
      continue  # zsh cannot write such bytes between these quotes
    elif [[ $word == */ ]]; then
      words_found+=("$word")
    else
      ends_found+=("$word")
    fi
  done < <("${words[1]}" complete --null -- "${typed[@]}" 2>/dev/null)
  (( ${#words_found} )) && compadd -S '' -- "${words_found[@]}"
  (( ${#ends_found} )) && compadd -- "${ends_found[@]}"
}
if [[ $funcstack[1] == _dfsctl ]]; then
  _dfsctl "$@"
else
  compdef _dfsctl dfsctl
fi
)script";

constexpr const char* kFish =
    R"script(# Completion of dfsctl for fish. As ~/.config/fish/completions/dfsctl.fish, or:
#   dfsctl completion fish | source
function __dfsctl_complete
  set -l typed (commandline -opc)
  set -l current (commandline -ot)
  command $typed[1] complete -- $typed[2..-1] "$current" 2>/dev/null
end
complete -c dfsctl -f -a '(__dfsctl_complete)'
)script";

}  // namespace

std::string completion_script(const std::string& shell) {
  if (shell == "bash") return kBash;
  if (shell == "zsh") return kZsh;
  if (shell == "fish") return kFish;
  return {};
}

}  // namespace dfs::cli
