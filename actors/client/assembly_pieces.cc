// For a rebuild: which objects are pieces of the same file.
#include <map>

#include "actors/client/assembly.h"
#include "messages/doors/slices.h"

namespace dfs {

void name_pieces(std::vector<AssembledFile>& files) {
  std::map<Ino, std::string> last_paths;
  for (const AssembledFile& file : files) {
    if (file.ino != 0 && !file.path.empty()) last_paths[file.ino] = file.path;
  }
  for (AssembledFile& file : files) {
    if (file.ino != 0 && !file.path.empty()) file.path = last_paths[file.ino];
  }
}

void join_pieces(std::vector<AssembledFile>& files) {
  std::map<std::string, AssembledFile*> firsts;  // by path: where its latest content begins
  for (AssembledFile& file : files) {
    if (file.guess != Guess::none) continue;
    if (file.file_offset != FileHint::kWhole && file.file_offset > kFileBytesMax) {
      file.guess = Guess::pieces;
      file.text = "its bytes were written to several places of the file, which only the heads knew";
      continue;
    }
    AssembledFile*& first = firsts[file.path];
    const bool whole = file.file_offset == FileHint::kWhole;
    if (!whole) file.found.file_offset = file.file_offset;
    if (whole || first == nullptr || (first->ino != 0 && first->ino != file.ino)) {
      first = &file;
      continue;
    }
    first->ino = file.ino;
    first->blocks += file.blocks;
    first->bytes += file.bytes;
    file.found.onto = first->found.layout.object;
    file.found.onto_member = first->found.member;
    first->pieces.push_back(file.found);
  }
  std::erase_if(files, [](const AssembledFile& file) { return file.found.onto != 0; });
}

void doubt_pieces(std::vector<AssembledFile>& files) {
  for (AssembledFile& file : files) {
    // The heads name the inode of a member also if `put` has written it in one step.
    const bool is_one_member =
        file.found.member != 0 && file.file_offset == FileHint::kWhole && file.pieces.empty();
    if (file.guess != Guess::none || file.ino == 0 || is_one_member) continue;
    file.guess = Guess::pieces;
    file.text =
        "it was written in parts: truncations and the small writes that were in no pack were lost";
  }
}

}  // namespace dfs
