#include "messages/encoding/names.h"

namespace dfs {

std::string name_of(Type type) {
#define DFS_TYPE(name) \
  case Type::name:     \
    return #name;
  switch (type) {
#include "messages/type_list.inc"
    case Type::Error:
      return "Error";
    default:
      return "message " + std::to_string(static_cast<int>(type));
  }
#undef DFS_TYPE
}

}  // namespace dfs
