#include "cli/daemon/server_options.h"

#include "cli/parsing/endpoints.h"

namespace dfs::cli {

DaemonOptions head_options(const DaemonOptions& server, const std::string& home) {
  DaemonOptions head = server;
  head.data = home + kServerHeadFolder;
  head.security_options = {.keys = home + kServerKeysFolder,
                           .admit = server.security_options.admit};
  head.monitor.replicas = 1;
  head.monitor.grows = true;
  head.may_have_former_locks = false;
  head.join = known_brokers(server.brokers, {}, announced(server, server.listen));
  head.brokers.clear();
  return head;
}

DaemonOptions node_options(const DaemonOptions& server) {
  DaemonOptions node = server;
  node.listen = endpoint_after(server.listen, kServerPorts - 1);
  node.advertise = announced(server, node.listen);
  node.storage.ticket_trust = server.monitor.ticket_trust;
  for (std::string& directory : node.directories) directory += kServerNodeFolder;
  return node;
}

DaemonOptions gateway_options(const DaemonOptions& server) {
  DaemonOptions gateway = server;
  gateway.listen = server.server.console_listen;
  gateway.advertise.clear();
  gateway.security_options.data_encryption = false;
  return gateway;
}

Result<void> check_server_options(const DaemonOptions& server) {
  if (server.directories.empty()) {
    return {Code::usage, "--data DIR is missing: the directory where this server keeps everything"};
  }
  // The server finds these by itself when it starts.
  DaemonOptions whole = server;
  if (whole.advertise.empty()) whole.advertise = "localhost";
  if (whole.s3.ticket.empty()) whole.s3.ticket = "of the server";
  const int port = parse_endpoint(whole.listen).port;
  if (port < 1 || port > kPortMax - kServerPorts + 1) {
    return {Code::usage,
            "--listen " + whole.listen + " is not tcp://HOST:PORT with a port from 1 to 65530"};
  }
  whole.brokers.clear();
  DFS_CHECK(check_options(Role::head, head_options(whole, whole.directories.front())));
  if (announced(whole, endpoint_after(whole.listen, kServerPorts - 1)).empty()) {
    return {Code::usage, "--advertise " + whole.advertise + " leaves no room for six ports"};
  }
  if (whole.server.console_listen.find(':') == std::string::npos) {
    return {Code::usage, "--console-listen " + whole.server.console_listen + " is not HOST:PORT"};
  }
  whole.brokers = {whole.listen};
  DFS_CHECK(check_options(Role::storage, node_options(whole)));
  return check_options(Role::gateway, gateway_options(whole));
}

}  // namespace dfs::cli
