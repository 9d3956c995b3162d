// SPDX-License-Identifier: Apache-2.0
#include "server/etcd/port.hpp"

#include "actors/base/member_question.hpp"
#include "actors/base/refusal.hpp"
#include "actors/replica_options.hpp"
#include "actors/runtime/runtime.hpp"
#include "actors/session/session.hpp"
#include "server/etcd/front_end.hpp"
#include "server/http/listener.hpp"

#include "resources/access/rules.hpp"
#include "resources/store/requests.hpp"

#include "raft/base/permanent_error.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/strip.h>
#include <asio/post.hpp>
#include <asio/steady_timer.hpp>

#include <cstdlib>
#include <ctime>
#include <future>
#include <mutex>

namespace atomix::server::etcd {
namespace {

using namespace std::chrono_literals;
using session_list = std::map<traffic, std::shared_ptr<actors::session>>;

absl::Status wrong_option(const char* flag, absl::string_view why) {
  return permanent(absl::InvalidArgumentError(absl::StrCat(flag, ": ", why)));
}

struct endpoint {
  std::string scheme;
  net::address address;
};

absl::StatusOr<endpoint> parse_endpoint(
    const char* flag, absl::string_view text, const tls_options& tls) {
  const bool requires_tls = tls.is_on() && tls.mode != tls_mode::allow;
  const bool is_https = absl::ConsumePrefix(&text, "https://");
  if (is_https && !tls.is_on())
    return wrong_option(flag, "https:// needs --tls-cert, --tls-key and --tls-ca.");
  if (absl::ConsumePrefix(&text, "http://") && requires_tls)
    return wrong_option(flag, "this member requires TLS: write https://.");
  const std::string rest{absl::StripSuffix(text, "/")};
  const bool is_port = rest.find_first_not_of("0123456789") == std::string::npos;
  const auto address = net::parse_address(is_port ? "127.0.0.1:" + rest : rest);
  if (!address.ok()) return wrong_option(flag, address.status().message());
  return endpoint{is_https || requires_tls ? "https://" : "http://", *address};
}

std::shared_ptr<void> ask_leader(
    net::transport& network,
    const cluster_view& view,
    const wire::Request& transfer,
    const std::function<void(const absl::Status&)>& done) {
  const auto on_answer = [done](const absl::StatusOr<wire::Response>& answer) {
    if (!answer.ok()) return done(answer.status());
    const auto& outcome = answer->leadership_transferred();
    done(
        outcome.code() == 0 ? absl::OkStatus()
                            : actors::status_from_wire(outcome.code(), outcome.error()));
  };
  for (const cluster_member& each : view.members()) {
    const auto address = net::parse_address(each.address);
    if (each.name == view.leader().name && address.ok())
      return actors::ask_member(network, *address, transfer, on_answer);
  }
  done(no_leader());
  return nullptr;
}

absl::Status check(const service_limits& limits) {
  constexpr std::uint64_t request_bytes_min = 1U << 10U;
  constexpr std::uint64_t request_bytes_max = 4U << 20U;
  if (limits.request_bytes < request_bytes_min || limits.request_bytes > request_bytes_max)
    return wrong_option("--etcd-max-request-bytes", "give a size from 1KiB to 4MiB.");
  if (limits.txn_ops == 0 || limits.txn_ops > resources::store::highest_steps_max)
    return wrong_option("--etcd-max-txn-ops", "give a number from 1 to 4096.");
  if (limits.progress_interval < 100ms || limits.progress_interval > 24h)
    return wrong_option("--etcd-progress-interval", "give a time from 100ms to 24h.");
  return absl::OkStatus();
}

member_link dial(net::transport* network, const std::string& own, const std::string& address) {
  const auto member = net::parse_address(address.empty() ? own : address).value_or(net::address{});
  return [link = std::make_shared<actors::member_connection>(*network, member)](
             const wire::Request& question, const actors::member_answer& done) {
    link->ask(question, done);
  };
}

cluster_access access_by(const session_list& sessions, net::transport& network, bool has_tls) {
  const cluster_view view = sessions.at(traffic::writes)->cluster();
  cluster_access access;
  access.session = [sessions, has_tls](traffic kind, const std::optional<std::string>& principal) {
    const std::shared_ptr<actors::session>& own = sessions.at(kind);
    return has_tls ? own->on_behalf_of(
                         principal.value_or(std::string{resources::access::member_principal}))
                   : own;
  };
  access.leader = [view] {
    return view.leader();
  };
  access.members = [view] {
    return view.members();
  };
  access.transfer_leadership = [view, &network](
                                   const auto& to, const auto& principal, const auto& done) {
    wire::Request request;
    request.mutable_transfer_leadership()->set_to(to);
    request.mutable_transfer_leadership()->set_caller(principal);
    return ask_leader(network, view, request, done);
  };
  access.time_of_day_s = [] {
    return std::time(nullptr);
  };
  return access;
}

}  // namespace

// Everything except `runtime_` is used only on the runtime's thread.
class port::parts {
 public:
  parts(const replica_options& member, port_settings settings)
      : member_(member),
        settings_(std::move(settings)),
        runtime_(
            member.tls.loaded, nullptr, actors::log_sink{[](actors::severity, const auto&) {}}) {}

  absl::Status bind(const net::address& local, endpoint advertised) {
    auto bound = http::bind_all(runtime_.loop(), local);
    if (absl::IsAlreadyExists(bound.status())) {
      return absl::AlreadyExistsError(
          "--etcd-listen: " + local.to_string()
          + " is in use. Stop what listens there, or choose another port.");
    }
    if (!bound.ok()) return bound.status();
    sockets_ = *std::move(bound);
    if (advertised.address.port == 0)
      advertised.address.port = sockets_.front().local_endpoint().port();
    url_ = advertised.scheme + advertised.address.to_string();
    return absl::OkStatus();
  }

  void serve(const replica& member) {
    const std::vector<std::string> servers = member.servers();
    runtime_.call([&](caf::actor_system& system, const actors::world& world) {
      open_sessions(system, world, servers);
      const auto timeout_ms = static_cast<std::uint64_t>(member_.election_timeout.count());
      const auto told = net::parse_address(member_.address);
      const auto warn = [this](const std::string& sentence) {
        member_.log("warning", "etcd port: " + sentence);
      };
      cluster_access access = access_by(sessions_, *world.network, member_.tls.is_on());
      access.dial_member = std::bind_front(dial, world.network, servers.front());
      access.warn = warn;
      // With `--tls allow`, a caller could avoid the check by leaving TLS out.
      access.needs_credentials = settings_.certificates == client_certificates::optional
                                 && member_.tls.is_on() && member_.tls.mode != tls_mode::allow;
      // The leader announces a commit just before it answers, so the member is often about to
      // apply the entry. A short wait for that costs less than a query.
      access.has_applied = [&member](index_t index) {
        return member.wait_until_applied(index, 200us);
      };
      access.in_background = std::bind_front(&parts::in_background, this);
      services_.emplace(
          std::move(access),
          member_identity{
              member_.cluster, member_.name, url_, timeout_ms, told.ok() ? told->to_string() : ""},
          settings_.limits);
      listener_ = std::make_shared<http::listener>(
          std::move(sockets_),
          *services_,
          http::port_rules{
              .requires_certificate = settings_.certificates == client_certificates::required},
          member_.tls.loaded,
          warn);
      tick();
    });
  }

  void stop() {
    if (sessions_.empty()) return;
    runtime_.call([this](auto&, auto&) {
      services_->stop();
      listener_->shut_down();
      stop_by_ = std::chrono::steady_clock::now() + 1s;
    });
    stopped_.get_future().wait();
    if (hashing_.valid()) hashing_.wait();
    runtime_.call([](auto&, auto&) {});  // waits until the thread is done with `stopped_`
  }

  [[nodiscard]] const std::string& url() const { return url_; }
  [[nodiscard]] std::function<std::string()> metrics() const {
    return [figures = figures_] {
      const std::lock_guard lock{figures->mutex};
      return admin_metrics(figures->latest);
    };
  }

 private:
  // The port's thread updates these figures at each tick, so a scrape never waits for that thread.
  struct shared_figures {
    std::mutex mutex;
    port_figures latest;
  };

  void open_sessions(
      caf::actor_system& system,
      const actors::world& world,
      const std::vector<std::string>& servers) {
    actors::session_options options;
    for (const std::string& each : servers)
      options.servers.push_back(net::parse_address(each).value_or(net::address{}));
    options.cluster = member_.cluster;
    options.timeout_ms = 7'000;
    options.calls_for_others = true;
    options.keeps_local_reads_at_member = true;
    options.label = "etcd-port@" + member_.name;
    for (const traffic kind :
         {traffic::writes, traffic::renewals, traffic::watches, traffic::reads}) {
      actors::session_options own = options;
      if (kind == traffic::reads || kind == traffic::writes)
        own.read_from = options.servers.front();
      own.local_reads_wait = kind == traffic::writes;  // for `applied_writes`
      sessions_[kind] = actors::start_session(system, world, own);
    }
  }

  // Runs `work` on another thread. The services have only one piece of work at a time.
  void in_background(const std::function<void()>& work, const std::function<void()>& done) {
    const auto run = [this, work, done] {
      work();
      asio::post(runtime_.loop(), done);
    };
    try {
      hashing_ = std::async(std::launch::async, run);
    } catch (const std::system_error&) {
      run();  // no thread could be started
    }
  }

  // Ends the process if a session has failed. That happens only with its actor, as for lack of
  // memory, and calls or watches would then fail while the port looks healthy. The log survives
  // this like a crash.
  void check_sessions() const {
    for (const auto& [kind, session] : sessions_) {
      if (session->state() != session_state::closed) continue;
      member_.log(
          "error",
          "etcd port: a session has failed, perhaps for lack of memory. The server ends; start it "
          "again.");
      std::quick_exit(EXIT_FAILURE);
    }
  }

  void tick() {
    const auto now = std::chrono::steady_clock::now();
    if (stop_by_ && (now >= *stop_by_ || !listener_->has_connections())) return end();
    if (!stop_by_) check_sessions();
    const auto now_ms = static_cast<std::uint64_t>(now.time_since_epoch() / 1ms);
    services_->tick(now_ms);
    listener_->tick(now_ms);
    {
      const std::lock_guard lock{figures_->mutex};
      services_->measure(figures_->latest);
    }
    timer_.expires_after(100ms);
    timer_.async_wait([this](const std::error_code&) { tick(); });
  }

  void end() {
    listener_.reset();
    services_.reset();
    const auto left = std::make_shared<std::size_t>(sessions_.size());
    for (const auto& [kind, session] : sessions_) {
      session->close([this, left] { --*left == 0 ? stopped_.set_value() : void(); });
    }
  }

  const replica_options member_;
  const port_settings settings_;
  actors::runtime runtime_;
  std::string url_;
  const std::shared_ptr<shared_figures> figures_ = std::make_shared<shared_figures>();
  std::list<asio::ip::tcp::acceptor> sockets_;
  asio::steady_timer timer_{runtime_.loop()};
  session_list sessions_;
  std::optional<front_end> services_;
  std::shared_ptr<http::listener> listener_;
  std::optional<std::chrono::steady_clock::time_point> stop_by_;
  std::promise<void> stopped_;
  std::future<void> hashing_;
};

absl::StatusOr<std::unique_ptr<port>> port::open(
    const replica_options& member, const port_settings& settings) {
  const auto& [listen, advertise, certificates, limits] = settings;
  if (absl::Status usable = check(limits); !usable.ok()) return usable;
  if (listen.empty()) return wrong_option("--etcd-advertise", "it needs --etcd-listen.");
  const auto local = parse_endpoint("--etcd-listen", listen, member.tls);
  if (!local.ok()) return local.status();
  const auto advertised =
      advertise.empty() ? local : parse_endpoint("--etcd-advertise", advertise, member.tls);
  if (!advertised.ok()) return advertised.status();
  std::error_code is_name;
  if (asio::ip::make_address(advertised->address.host, is_name).is_unspecified() && !is_name) {
    return wrong_option(
        "--etcd-advertise", "give the URL where clients reach this member, not all interfaces.");
  }
  if (absl::Status safe = actors::check_exposure(member, local->address); !safe.ok()) return safe;
  auto made = std::make_unique<parts>(member, settings);
  if (absl::Status bound = made->bind(local->address, *advertised); !bound.ok()) return bound;
  return std::unique_ptr<port>{new port{std::move(made)}};
}

port::port(std::unique_ptr<parts> all) : parts_(std::move(all)) {}

port::~port() {  // NOLINT(bugprone-exception-escape): an exception ends the process
  parts_->stop();
}

void port::serve(const replica& member) {
  parts_->serve(member);
}

std::function<std::string()> port::metrics() const {
  return parts_->metrics();
}

const std::string& port::url() const {
  return parts_->url();
}

}  // namespace atomix::server::etcd
