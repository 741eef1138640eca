#include "messages/encoding/sparse.h"

#include "messages/namespace.h"

namespace dfs {

namespace {

void write_identity(Writer& out, const InodeInfo& info) {
  out.map(2);
  out.str("ino");
  write_value(out, info.ino);
  out.str("type");
  write_value(out, info.type);
}

std::string encode_list(const ListReply& reply, void (*write_info)(Writer&, const InodeInfo&)) {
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
    write_info(writer, entry.info);
  }
  writer.str("more");
  writer.boolean(reply.more);
  writer.str("freshness");
  write_value(writer, reply.freshness);
  return out;
}

}  // namespace

std::string encode_sparse(const ListReply& reply) {
  return encode_list(reply, write_sparse<InodeInfo>);
}

std::string encode_names(const ListReply& reply) {
  return encode_list(reply, write_identity);
}

}  // namespace dfs
