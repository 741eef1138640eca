#include "messages/sparse.h"

#include "messages/namespace.h"

namespace dfs {

std::string encode_sparse(const ListReply& reply) {
  std::string out;
  Writer writer(out);
  writer.map(3);
  writer.str("entries");
  writer.array(reply.entries.size());
  for (const ListEntry& entry : reply.entries) {
    writer.map(2);
    writer.str("name");
    writer.str(entry.name);
    writer.str("info");
    write_sparse(writer, entry.info);
  }
  writer.str("more");
  writer.boolean(reply.more);
  writer.str("freshness");
  write_value(writer, reply.freshness);
  return out;
}

}  // namespace dfs
