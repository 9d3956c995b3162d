// SPDX-License-Identifier: Apache-2.0
#include "server/etcd/metrics_page.hpp"

#include "server/etcd/cluster_service.hpp"
#include "server/http/exposition.hpp"

#include <absl/strings/str_cat.h>

#include <numeric>

namespace atomix::server::etcd {
namespace {

using http::exposition;
using http::label;

constexpr std::array code_names{
    "OK",
    "Canceled",
    "Unknown",
    "InvalidArgument",
    "DeadlineExceeded",
    "NotFound",
    "AlreadyExists",
    "PermissionDenied",
    "ResourceExhausted",
    "FailedPrecondition",
    "Aborted",
    "OutOfRange",
    "Unimplemented",
    "Internal",
    "Unavailable",
    "DataLoss",
    "Unauthenticated"};

std::string labels_of(const std::string& path) {
  const std::size_t slash = path.rfind('/');
  const std::string method = path.substr(slash + 1);
  const char* type = method == "Snapshot" || method == "Observe" ? "server_stream" : "unary";
  if (method == "Watch" || method == "LeaseKeepAlive") type = "bidi_stream";
  return absl::StrCat(
      label("grpc_method", method),
      ",",
      label("grpc_service", path.substr(1, slash - 1)),
      ",",
      label("grpc_type", type));
}

void add_ends(exposition& out, const std::string& labels, const call_counts& counts) {
  for (std::size_t code = 0; code < counts.ended.size(); ++code) {
    const std::string code_label = label("grpc_code", code_names.at(code));
    out.is(counts.ended.at(code), absl::StrCat(code_label, ",", labels));
  }
}

void add_calls(exposition& out, const counts_by_method& all) {
  out.metric("grpc_server_started_total", "Calls that have begun, by gRPC or JSON.");
  for (const auto& [path, counts] : all)
    out.is(counts.started, labels_of(path));
  out.metric("grpc_server_handled_total", "Calls that have ended, by their status.");
  for (const auto& [path, counts] : all)
    add_ends(out, labels_of(path), counts);
  std::uint64_t failed = 0;
  for (const char* write : {"KV/Put", "KV/DeleteRange", "KV/Txn"}) {
    const call_counts& counts = all.at(absl::StrCat("/etcdserverpb.", write));
    failed += counts.ended.at(static_cast<std::size_t>(absl::StatusCode::kUnavailable));
  }
  out.metric("etcd_server_proposals_failed_total", "Writes and transactions without an answer.")
      .is(failed);
}

// Returns the label "KV/Range" for the path "/etcdserverpb.KV/Range".
std::string method_label(const std::string& path) {
  return label("method", path.substr(path.rfind('.') + 1));
}

void add_raft(exposition& out, const wire::StatusReply& own) {
  out.metric("etcd_server_version", "The version that this port reports.")
      .is(1, label("server_version", server_version));
  out.metric("etcd_server_has_leader", "Whether this member knows a leader.").is(own.leader() != 0);
  out.metric("etcd_server_is_leader", "Whether this member leads.")
      .is(own.leader() != 0 && own.leader() == own.id());
  out.metric("etcd_server_leader_changes_seen_total", "Changes of leader seen.")
      .is(own.leader_changes());
  out.metric("etcd_server_proposals_committed_total", "Last committed entry.", "gauge")
      .is(own.commit());
  out.metric("etcd_server_proposals_applied_total", "Last applied entry.", "gauge")
      .is(own.applied());
  out.metric("etcd_server_proposals_pending", "Entries of the log that are not committed.")
      .is(own.last() - std::min(own.last(), own.commit()));
  latency_histogram syncs;
  std::copy_n(
      own.syncs().counts().begin(),
      std::min<std::ptrdiff_t>(own.syncs().counts_size(), std::ssize(syncs.counts)),
      syncs.counts.begin());
  syncs.sum_us = own.syncs().sum_us();
  out.latencies(
      "etcd_disk_wal_fsync_duration_seconds", "Writing and syncing a batch of the log.", syncs);
}

// Alerts divide the size by the quota. Our history has a limit of its own, so both include it.
void add_store(exposition& out, const kv::Usage& usage, bool is_cluster_full) {
  const std::uint64_t bytes =
      std::max<std::uint64_t>(1, usage.data_bytes() + usage.history_bytes());
  out.metric("etcd_mvcc_db_total_size_in_bytes", "Size of keys, leases and history.").is(bytes);
  out.metric("etcd_mvcc_db_total_size_in_use_in_bytes", "The same.").is(bytes);
  out.metric("etcd_server_quota_backend_bytes", "That size when the store or the cluster is full.")
      .is(is_cluster_full ? bytes : usage.limits().quota_bytes() + usage.history_bytes());
  out.metric("etcd_debugging_mvcc_keys_total", "Keys of the store.", "gauge").is(usage.keys());
  out.metric("etcd_debugging_mvcc_current_revision", "Its revision.").is(usage.revision());
  out.metric("etcd_debugging_mvcc_compact_revision", "Its compacted revision.")
      .is(usage.compacted());
}

class metrics_page final : public call_handler {
 public:
  metrics_page(backend& cluster, const last_known& known, const counts_by_method& counts, call& c)
      : backend_(cluster), known_(known), counts_(counts), call_(c) {}

  [[nodiscard]] message& request() override { return request_; }
  void on_request() override {
    wire::Request question;
    question.mutable_status();
    member_ = backend_.cluster().dial_member({});
    member_(question, while_open(call_, [this](const wire::Response& r) { send(r.status()); }));
  }

 private:
  void send(const wire::StatusReply& own) {
    exposition out;
    add_raft(out, own);
    if (known_.usage().has_limits()) add_store(out, known_.usage(), known_.leader().refuses_data());
    add_calls(out, counts_);
    out.add_process();
    call_.send_text(200, out.text());
  }

  backend& backend_;
  const last_known& known_;
  const counts_by_method& counts_;
  call& call_;
  api::Empty request_;
  member_link member_;
};

}  // namespace

std::string admin_metrics(const port_figures& figures) {
  exposition out;
  out.metric("atomix_etcd_calls_total", "Calls at etcd's port that have ended, by their status.");
  for (const auto& [path, counts] : figures.calls) {
    for (std::size_t code = 0; code < counts.ended.size(); ++code) {
      if (code != 0 && counts.ended.at(code) == 0) continue;
      out.is(counts.ended.at(code), method_label(path) + "," + label("code", code_names.at(code)));
    }
  }
  out.metric("atomix_etcd_open_calls", "Calls and streams in progress at etcd's port.");
  for (const auto& [path, counts] : figures.calls) {
    const auto ended = std::accumulate(counts.ended.begin(), counts.ended.end(), std::uint64_t{0});
    out.is(counts.started - ended, method_label(path));
  }
  out.metric("atomix_etcd_watchers", "Watchers there that are up to date.").is(figures.watchers);
  out.metric("atomix_etcd_held_bytes", "Memory of its requests and responses.")
      .is(figures.held_bytes);
  return out.text();
}

std::shared_ptr<call_handler> open_metrics(
    backend& cluster, const last_known& known, const counts_by_method& counts, call& c) {
  return std::make_shared<metrics_page>(cluster, known, counts, c);
}

}  // namespace atomix::server::etcd
