#include "cli/mount/mount_will.h"

#include "broker/security.h"

namespace dfs::cli {

namespace {

struct WrittenWill {
  Will will;
  KeyPair key;  // the brokers tie the address of a client to it
  int64_t timeout = will.global.timeout.count();
  int64_t patience = will.options.settings.patience.count();
  int64_t attributes_last = will.options.settings.attributes_last.count();
  Blob ticket{will.ticket};

  template <class Self, class Visitor>
  static void each_field(Self& self, Visitor&& visit) {
    auto& global = self.will.global;
    visit("brokers", global.brokers);
    visit("brokers_file", global.brokers_file);
    visit("cluster_file", global.cluster_file);
    visit("cluster", self.will.cluster);
    visit("timeout", self.timeout);
    visit("jobs", global.jobs);
    visit("spread_reads", global.spread_reads);
    visit("find_heads", global.find_heads);
    visit("ticket_source", global.ticket);
    visit("ticket_directory", global.ticket_directory);
    visit("ticket", self.ticket);
    visit("log_level", global.log_level);
    visit("cache_directory", global.cache_directory);
    visit("cache_bytes", global.cache_bytes);
    visit("insecure", global.security_options.insecure);
    visit("cluster_keys", global.security_options.cluster_keys);
    visit("public_key", self.key.public_key);
    visit("secret_key", self.key.secret_key);
    auto& options = self.will.options;
    visit("path", options.settings.path);
    visit("host", options.settings.host);
    visit("directory", options.settings.directory);
    visit("patience", self.patience);
    visit("memory", options.settings.memory_bytes);
    visit("attributes_last", self.attributes_last);
    visit("leases", options.settings.leases);
    visit("write_back", options.settings.write_back);
    visit("rescue_directory", options.settings.rescue_directory);
    visit("snapshots", options.settings.snapshots);
    visit("at", options.settings.at);
    visit("allow_other", options.kernel.allow_other);
    visit("allow_root", options.kernel.allow_root);
    visit("default_permissions", options.kernel.default_permissions);
    visit("log_file", options.log_file);
    visit("foreground", options.foreground);
    visit("device", self.will.device);
    visit("notify", options.settings.notify);
  }
};

}  // namespace

std::string encode_will(const Will& will) {
  return encode(WrittenWill{will, will.global.security ? will.global.security->own : KeyPair()});
}

Result<Will> decode_will(std::string_view bytes) {
  DFS_VALUE(WrittenWill written, decode<WrittenWill>(bytes));
  Will& will = written.will;
  will.global.timeout = Duration(written.timeout);
  will.options.settings.patience = Duration(written.patience);
  will.options.settings.attributes_last = Duration(written.attributes_last);
  will.ticket = std::move(written.ticket.bytes);
  DFS_VALUE(will.global.security, client_security(will.global.security_options));
  if (will.global.security) will.global.security->own = std::move(written.key);
  return std::move(will);
}

}  // namespace dfs::cli
