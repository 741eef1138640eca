#include "tests/sim/growth/simulation.h"

#include <algorithm>
#include <cmath>

#include "tests/sim/checkers.h"
#include "tests/sim/content.h"
#include "tests/sim/copies_checker.h"

namespace dfs::sim {

namespace {

constexpr uint32_t kBlocksPerNode = 40;
constexpr uint64_t kGrowthBlockBytes = 8192;
constexpr uint32_t kGrowthFactor = 5;  // of each step
constexpr double kFromMeanMax = 0.15;
constexpr size_t kTransfersAtOnce = 16;

Options options_of_growth(uint64_t seed, uint32_t nodes, uint32_t groups) {
  Options options;
  options.seed = seed;
  options.storages = nodes;
  options.late_storages = nodes - 3;
  options.clients = 0;
  options.groups = groups;
  if (seed % 2 == 0) options.code = {2, 1};
  options.growth.group_bytes_min = kGrowthBlockBytes;
  options.capacity_bytes = 128 << 20;
  options.segment_bytes = 1 << 20;
  options.digest_period = std::chrono::minutes(1);
  options.reclaim_period = std::chrono::seconds(20);
  options.scrub_period = std::chrono::hours(24);
  return options;
}

class GrowingCluster {
 public:
  GrowingCluster(Options options, bool verbose)
      : options_(std::move(options)),
        world_(options_.seed),
        cluster_(world_, options_),
        copies_(world_, cluster_, findings_),
        checkers_(world_, cluster_, options_, findings_) {
    world_.verbose = verbose;
    world_.after_event = [this](Process* process) {
      if (process != nullptr) copies_.after_event(*process);
    };
  }
  ~GrowingCluster() { world_.after_event = nullptr; }
  GrowingCluster(const GrowingCluster&) = delete;
  GrowingCluster& operator=(const GrowingCluster&) = delete;

  Report run() {
    const bool data_grows = (options_.seed - 1) % 4 >= 2;
    cluster_.start_all();
    if (checkers_.wait_until_healthy(std::chrono::minutes(1)) && checkers_.make_coded_pool()) {
      write_files_for(data_grows ? nodes_ : options_.storages);
    }
    while (findings_.good() && nodes_ < options_.storages) {
      add_nodes(std::min(kGrowthFactor * nodes_, options_.storages));
      if (data_grows) write_files_for(nodes_);
      restart_head_soon();
      settle();
    }
    if (findings_.good()) transfer(0, files_, &GrowingCluster::read);
    Report report;
    report.options = options_;
    report.findings = findings_;
    report.trace_hash = world_.trace_hash();
    report.copies_deleted = copies_.copies_deleted();
    report.holders_dropped = copies_.holders_dropped();
    report.objects_moved = copies_.records().objects_moved();
    report.simulated = world_.now();
    return report;
  }

 private:
  using Transfer = Task<void> (GrowingCluster::*)(uint64_t file);

  Client& client() { return Cluster::client(cluster_.checker()); }
  static std::string path_of(uint64_t file) { return "/" + std::to_string(file); }
  Content content_of(uint64_t file) const {
    return {file + 1, kGrowthBlockBytes * std::max(options_.code.data, 1u)};
  }

  Task<void> write(uint64_t file) {
    const std::shared_ptr<Source> source = make_source(content_of(file), false);
    const TransferOptions options;
    const Result<TransferReport> put = DFS_AWAIT(client().put(source, path_of(file), options));
    if (!put) findings_.fault("a put fails: " + put.error().describe());
    ++findings_.operations;
  }
  Task<void> read(uint64_t file) {
    const auto verdict = std::make_shared<SinkVerdict>();
    const std::shared_ptr<Sink> sink = make_sink(content_of(file), false, verdict);
    const TransferOptions options;
    const Result<TransferReport> got = DFS_AWAIT(client().get(path_of(file), sink, options));
    if (!got) findings_.fault("a get fails: " + got.error().describe());
    if (!verdict->fault.empty()) findings_.fault(path_of(file) + ": " + verdict->fault);
    ++findings_.files_checked;
  }
  Task<void> transfer_next(uint64_t end, Transfer each) {
    while (next_file_ < end && findings_.good()) DFS_AWAIT((this->*each)(next_file_++));
    --flows_;
  }
  void transfer(uint64_t first, uint64_t end, Transfer each) {
    next_file_ = first;
    flows_ = kTransfersAtOnce;
    for (size_t i = 0; i < kTransfersAtOnce; ++i) client().scope().spawn(transfer_next(end, each));
    if (!world_.run_until([this] { return flows_ == 0; }, std::chrono::minutes(10))) {
      findings_.fault("the transfers do not end");
    }
  }
  void write_files_for(uint32_t nodes) {
    const uint32_t width = options_.code.is_set() ? options_.code.slots() : options_.replicas;
    const uint64_t first = std::exchange(files_, nodes * kBlocksPerNode / width);
    transfer(first, files_, &GrowingCluster::write);
  }

  void add_nodes(uint32_t nodes) {
    for (; nodes_ < nodes; ++nodes_) cluster_.storages()[nodes_]->out_of_service = false;
    cluster_.start_all();
    world_.run_for(std::chrono::seconds(3));
  }

  // The leader forgets what it was doing, and what it wanted to tell the nodes.
  void restart_head_soon() {
    world_.run_for(world_.random().between(Duration::zero(), std::chrono::seconds(10)));
    cluster_.monitors().front()->kill(Crash::process);
    cluster_.start_all();
  }

  // Of the node that is farthest from the mean, as a part of the mean.
  double from_mean() const {
    std::vector<double> bytes(nodes_);
    double mean = 0;
    for (uint32_t i = 0; i < nodes_; ++i) {
      for (const Copy& copy : copies_.copies_of(*cluster_.storages()[i])) {
        bytes[i] += static_cast<double>(copy.row.bytes());
      }
      mean += bytes[i] / nodes_;
    }
    return std::max(std::ranges::max(bytes) - mean, mean - std::ranges::min(bytes)) / mean;
  }

  // The cluster has settled when no copy has gone for a while.
  void settle() {
    const Duration end = world_.now() + std::chrono::minutes(10);
    std::string why;
    while (findings_.good() && world_.now() < end) {
      const uint64_t deleted = copies_.copies_deleted();
      world_.run_for(std::chrono::seconds(12));
      const double distance = from_mean();
      const auto percent = static_cast<uint64_t>(std::ceil(100 * distance));
      why = copies_.copies_deleted() != deleted ? "copies still move" : copies_.unsettled();
      if (distance > kFromMeanMax)
        why = "a node is " + std::to_string(percent) + " % from the mean";
      if (!why.empty()) continue;
      const std::string step =
          "seed " + std::to_string(options_.seed) + ", " + std::to_string(nodes_) + " nodes: ";
      findings_.tally[step + "groups"] = copies_.records().groups().size();
      findings_.tally[step + "% from the mean"] = percent;
      return;
    }
    if (findings_.good()) findings_.fault("with " + std::to_string(nodes_) + " nodes, " + why);
  }

  const Options options_;
  Findings findings_;
  World world_;
  Cluster cluster_;
  CopiesChecker copies_;
  Checkers checkers_;
  uint32_t nodes_ = 3;
  uint64_t files_ = 0;
  uint64_t next_file_ = 0;
  size_t flows_ = 0;
};

}  // namespace

Report simulate_growth(uint64_t seed, uint32_t nodes, uint32_t groups, bool verbose) {
  return GrowingCluster(options_of_growth(seed, nodes, groups), verbose).run();
}

}  // namespace dfs::sim
