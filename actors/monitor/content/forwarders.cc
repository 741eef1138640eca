#include "actors/monitor/content/forwarders.h"

#include "actors/monitor/content/object_pools.h"
#include "actors/monitor/rows/vault_rows.h"
#include "actors/monitor/tree/operations.h"
#include "messages/crypto/customer_key.h"

namespace dfs {

namespace {

Result<void> check_successor(Rows& rows, ObjectId named, const ObjectRow& next) {
  DFS_VALUE(const auto row, rows.get<ObjectRow>(keys::object(named)));
  DFS_VALUE(const auto pack, rows.get<PackRow>(keys::pack(named)));
  const Error refusal{Code::invalid,
                      "it cannot have the content of object " + std::to_string(named)};
  if (named >= kSmallObjectBit || pack || !row) return refusal;
  if (row->state != ObjectState::live || row->stands_for != 0) return refusal;
  DFS_VALUE(const NumberedObject former, follow_forwarder(rows, named));
  const Seal& seal = former.row.seal;
  const bool fits = content_size_of(*row) == content_size_of(next) && !has_customer_key(seal) &&
                    (seal.cipher == Cipher::none) == (next.seal.cipher == Cipher::none);
  return fits ? Result<void>() : refusal;
}

Result<void> inherit_place(VersionedRows& rows, const NumberedObject& former,
                           NumberedObject& next) {
  DFS_VALUE(const auto from, pool_of_object(rows, former.id, former.row));
  DFS_VALUE(const auto to, pool_of_object(rows, next.id, next.row));
  DFS_VALUE(const ShapesRow shapes, shapes_of(rows));
  next.row.placed = former.row.placed;
  next.row.left = former.row.left;
  if (from && shapes.meant(*from) != to) mark_moved(rows, next.row, *from);
  return {};
}

// The checksum and the time stay. By them, a restore from the vault knows the object again.
ObjectRow as_forwarder(const ObjectRow& row, ObjectId successor) {
  ObjectRow forwarder;
  forwarder.ino = row.ino;
  forwarder.crc32c = row.crc32c;
  forwarder.created_ms = row.created_ms;
  forwarder.copies = row.copies;
  forwarder.uses = row.uses;
  forwarder.passes_on = row.uses > 0;
  forwarder.slices = {{0, content_size_of(row), successor, 0}};
  return forwarder;
}

}  // namespace

Result<NumberedObject> follow_forwarder(Rows& rows, ObjectId named) {
  NumberedObject object{named};
  DFS_VALUE(object.row, rows.require<ObjectRow>(keys::object(named)));
  if (!is_forwarder(named, object.row)) return object;
  object.id = object.row.slices.front().object;
  DFS_VALUE(object.row, rows.require<ObjectRow>(keys::object(object.id)));
  return object;
}

uint64_t content_size_of(const ObjectRow& row) {
  return row.slices.empty() ? row.seal.content_size(row.size) : row.slices.front().length;
}

Result<void> forward_object(VersionedRows& rows, ObjectId named, ObjectId successor) {
  if (named == successor) return Error{Code::invalid, "an object cannot forward to itself"};
  DFS_VALUE(NumberedObject next, follow_forwarder(rows, successor));
  DFS_CHECK(check_successor(rows, named, next.row));
  DFS_VALUE(const ObjectRow row, rows.require<ObjectRow>(keys::object(named)));
  DFS_VALUE(NumberedObject former, follow_forwarder(rows, named));
  DFS_CHECK(inherit_place(rows, former, next));
  next.row.stands_for = named;
  next.row.uses = row.uses > 0 ? 1 : 0;
  rows.put(keys::object(successor), std::move(next.row));
  rows.put(keys::object(named), as_forwarder(row, successor));
  if (former.id != named) return end_object(rows, former.id, std::move(former.row));
  DFS_VALUE(ContentRow content, rows.require<ContentRow>(keys::content()));
  content.live -= 1;
  content.live_bytes -= row.size;
  rows.put(keys::content(), content);
  return {};
}

}  // namespace dfs
