// SPDX-License-Identifier: Apache-2.0
#include "server/admin/admin_server.hpp"

#include "actors/admin/server_requests.hpp"
#include "actors/base/version.hpp"
#include "actors/replica_options.hpp"
#include "server/admin/background_health.hpp"
#include "server/admin/metrics.hpp"
#include "server/admin/overview.hpp"
#include "server/admin/page.hpp"
#include "server/admin/readiness.hpp"
#include "server/http/exposition.hpp"
#include "server/http/threaded_port.hpp"

#include "net/address.hpp"
#include "net/tcp/tcp_lookup.hpp"
#include "net/tls/tls_credentials.hpp"

#include "raft/base/permanent_error.hpp"

#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/strip.h>
#include <absl/strings/substitute.h>

#include <atomic>
#include <mutex>
#include <optional>
#include <set>

namespace atomix::server {
namespace {

using http::request_head;
using http::response;

constexpr http::port_rules admin_rules{
    .connections_max = 64,
    .head_bytes_max = 32U << 10U,
    .client_seconds_max = 5,
    .has_single_requests = true,
    .is_https_for_all = true,
    .requires_certificate = false};

response reply(std::string body, std::string_view type, int status = 200) {
  constexpr std::string_view page_policy =
      "default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'; "
      "connect-src 'self'; img-src data:; frame-ancestors 'none'";
  return {
      status,
      {{"Content-Type", type},
       {"Cache-Control", "no-store"},
       {"X-Content-Type-Options", "nosniff"},
       {"Content-Security-Policy", page_policy}},
      std::move(body)};
}

response reply_text(int status, const std::string& text) {
  return reply(text + "\n", "text/plain; charset=utf-8", status);
}

response wrong_method() {
  response refusal = reply_text(405, "Only GET and HEAD are served.");
  refusal.headers.push_back({"Allow", "GET, HEAD"});
  return refusal;
}

// A web site can point its own name at 127.0.0.1, and would then read the page (DNS rebinding).
bool is_addressed_to(const std::string& own, const request_head& in) {
  const std::string header{in.find("host").value_or("")};
  const std::string host = net::parse_address(header).value_or(net::address{header, 0}).host;
  return host == own || host == "localhost" || host == "127.0.0.1" || host == "::1";
}

// The findings come from the answers to this member, which may read more than the page's reader.
void hide_resources(std::vector<actors::health_finding>& findings) {
  using enum actors::health_issue;
  for (actors::health_finding& f : findings) {
    const bool names_resource = f.issue == states_differ || f.issue == not_migrated
                                || f.issue == store_full || f.issue == importing;
    if (!names_resource) continue;
    f.sentence = absl::StrCat(
        "A resource has the problem '",
        std::string{actors::name_of_issue(f.issue)},
        "'. For details, run atomix status as an administrator.");
  }
}

bool is_port_of_member(const net::address& admin, const replica_options& options) {
  const auto setup = actors::setup_from(options);
  if (!setup.ok() || admin.port == 0 || admin.port != setup->listen.port) return false;
  const auto host_of = [](const net::address& a) {
    return a.host == "localhost" ? "127.0.0.1" : a.host;
  };
  const std::set<std::string> hosts{host_of(admin), host_of(setup->listen)};
  const bool has_ipv6 = absl::StrContains(admin.host + setup->listen.host, ':');
  return hosts.size() == 1 || hosts.contains("::") || (hosts.contains("0.0.0.0") && !has_ipv6);
}

}  // namespace

struct admin_server::parts {
  replica_options options;
  // These two are set before `is_running`.
  actors::status_source member;
  std::optional<future<void>> end;
  std::atomic<bool> is_running = false;
  net::address address;
  bool is_on_loopback = false;
  std::shared_ptr<net::tls_credentials> tls;  // null: plain HTTP
  std::mutex mutex;                           // guards the next three fields
  std::function<std::string()> more_metrics;
  disk_forecast forecast;
  overview_builder overviews;
  readiness own_health;
  health_watch cluster_health;
  background_health scraped_health{[this] { return ask_all(); }};
  std::unique_ptr<http::threaded_port> port;

  [[nodiscard]] absl::Status check_alive() const {
    if (!is_running || !end || !end->is_ready()) return absl::OkStatus();
    return absl::UnavailableError(absl::StrCat("this member has stopped: ", end->get().message()));
  }

  [[nodiscard]] absl::StatusOr<member_status> status(const status_scope& scope = {}) const {
    if (absl::Status alive = check_alive(); !alive.ok()) return alive;
    if (!is_running) return absl::UnavailableError("this member is reading its data");
    return member(std::chrono::seconds{2}, scope);
  }

  [[nodiscard]] actors::member_answers ask_all() const {
    const auto own = status();
    if (!own.ok()) return {{actors::this_server, own}};
    return actors::ask_other_members(*own, std::chrono::milliseconds{700}, options.tls);
  }

  // Only the leader knows the clients of sessions. Without its answer, the page has no labels.
  [[nodiscard]] member_status with_labels(
      const member_status& own,
      const actors::member_answers& members,
      const std::string& reader) const {
    std::string endpoint;
    const member_status* const leader = actors::leader_in(members, &endpoint);
    if (leader == nullptr || leader->id == own.id || !actors::is_same_cluster(own, *leader))
      return own;
    return actors::overview_for_page(endpoint, reader, std::chrono::milliseconds{700}, options.tls)
        .value_or(own);
  }

  // Returns why the request is refused; empty if it is allowed.
  [[nodiscard]] std::string refusal_of(const request_head& in, const http::caller& from) const {
    const std::string_view path = in.path();
    if (path == "/livez" || path == "/readyz") return {};
    if (tls)
      return from.principal == http::no_certificate ? "This needs a client certificate." : "";
    if (path == "/metrics" || path == "/version") return {};
    if (!is_on_loopback && !(options.admin_local_page && from.is_private))
      return "The page needs a client certificate: turn TLS on, or use --admin on loopback.";
    return is_addressed_to(address.host, in) ? "" : "Open the page as localhost or 127.0.0.1.";
  }

  response serve_readiness(bool is_verbose) {
    const auto checks = own_health.check([this] { return status(); }, options.tls);
    std::string lines;
    bool is_ready = true;
    for (const auto& [name, failure] : checks) {
      lines += failure.empty() ? absl::StrCat("[+]", name, " ok\n")
                               : absl::StrCat("[-]", name, " failed: ", failure, "\n");
      is_ready = is_ready && failure.empty();
    }
    if (!is_ready) return reply_text(503, lines + "not ready");
    return reply_text(200, is_verbose ? lines + "ok" : "ok");
  }

  response serve_metrics() {
    const auto own = status();
    if (!own.ok()) return reply_text(503, std::string(own.status().message()));
    const auto health = own->role == "leader" ? scraped_health.latest() : std::nullopt;
    const std::lock_guard lock{mutex};
    std::string text = metrics_text(*own, health, options.directory, forecast);
    if (more_metrics) text += more_metrics();
    return reply(std::move(text), http::exposition::content_type);
  }

  // Without TLS, `reader` is empty, and no access rule admits it.
  response serve_overview(const std::string& reader) {
    const auto own = status({true, reader});
    if (!own.ok()) return reply_text(503, std::string(own.status().message()));
    if (own->members.empty()) return reply_text(503, "this member has not joined a cluster yet");
    examination found = cluster_health.examine([this] { return ask_all(); });
    // Only a reader who may read all resources gets their counts.
    if (own->resource_counts.empty()) hide_resources(found.health.problems);
    const auto labelled = with_labels(*own, found.answers, reader);
    const std::lock_guard lock{mutex};
    overview view = overviews.next(found, labelled);
    view.server = own->name;
    return reply(view.json(), "application/json; charset=utf-8");
  }

  // A request that asks the member may block, so it is returned as work for a thread.
  http::threaded_port::answer serve(const request_head& in, const http::caller& from) {
    const std::string_view path = in.path();
    // HAProxy checks health with OPTIONS.
    const bool is_probe = in.method() == "OPTIONS" && (path == "/livez" || path == "/readyz");
    if (in.method() != "GET" && in.method() != "HEAD" && !is_probe) return wrong_method();
    if (const std::string why = refusal_of(in, from); !why.empty()) return reply_text(403, why);
    if (path == "/livez" && !check_alive().ok()) return reply_text(503, "this member has stopped");
    if (path == "/livez") return reply_text(200, "ok");
    if (path == "/readyz")
      return std::bind_front(&parts::serve_readiness, this, in.parameter("verbose").has_value());
    if (path == "/metrics") return std::bind_front(&parts::serve_metrics, this);
    if (path == "/overview") return std::bind_front(&parts::serve_overview, this, from.principal);
    if (path == "/") return reply(admin_page, "text/html; charset=utf-8");
    if (path == "/version")
      return reply(json_text(record{{"version", std::string(version)}}) + "\n", "application/json");
    return reply_text(404, "There are /, /livez, /readyz, /metrics, /overview and /version.");
  }
};

admin_server::admin_server(const replica_options& options) : parts_(std::make_unique<parts>()) {
  parts_->options = options;
}

admin_server::~admin_server() {
  parts_->own_health.stop();
  parts_->cluster_health.stop();
  parts_->port.reset();
}

void admin_server::watch(actors::status_source member, future<void> end) {
  parts_->member = std::move(member);
  parts_->end = std::move(end);
  parts_->is_running = true;
}

void admin_server::add_metrics(std::function<std::string()> source) {
  const std::lock_guard lock{parts_->mutex};
  parts_->more_metrics = std::move(source);
}

absl::StatusOr<std::string> admin_server::listen() {
  parts& p = *parts_;
  absl::string_view place = p.options.admin;
  const bool wants_tls = absl::ConsumePrefix(&place, "https://");
  absl::ConsumePrefix(&place, "http://");
  absl::ConsumePrefix(&place, ":");
  const bool has_host = place.find_first_not_of("0123456789") != absl::string_view::npos;
  const auto address = net::parse_address(absl::StrCat(has_host ? "" : "127.0.0.1:", place));
  if (!address.ok()) {
    return permanent(
        absl::InvalidArgumentError(absl::StrCat("--admin: ", address.status().message())));
  }
  if (is_port_of_member(*address, p.options)) {
    return permanent(
        absl::InvalidArgumentError(
            absl::Substitute(
                "--admin: the member itself listens at port $0. Choose another one.",
                address->port)));
  }
  p.address = *address;
  p.is_on_loopback = net::is_loopback(address->host);
  if (wants_tls || !p.is_on_loopback) p.tls = p.options.tls.loaded;
  if (wants_tls && !p.tls) {
    return permanent(
        absl::InvalidArgumentError("--admin https:// needs --tls-cert, --tls-key and --tls-ca"));
  }
  const auto warn = [&p](const std::string& sentence) {
    p.options.log("warning", "admin port: " + sentence);
  };
  auto port = http::threaded_port::open(
      *address, admin_rules, p.tls, {std::bind_front(&parts::serve, &p), reply_text, warn});
  if (!port.ok()) {
    return absl::UnavailableError(
        absl::Substitute(
            "--admin: cannot listen on $0: the port is in use or needs privileges, or the address "
            "is not of this machine",
            address->to_string()));
  }
  p.port = *std::move(port);
  p.address.port = p.port->number();
  return absl::StrCat(p.tls ? "https://" : "http://", p.address.to_string(), "/");
}

}  // namespace atomix::server

extern "C" const atomix::actors::admin_port_maker atomix_admin_port =
    [](const atomix::replica_options& options) -> std::unique_ptr<atomix::actors::admin_port> {
  return std::make_unique<atomix::server::admin_server>(options);
};
