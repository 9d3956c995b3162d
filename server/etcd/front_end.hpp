// SPDX-License-Identifier: Apache-2.0
/// \file etcd's v3 API on one store: which service gets which call. It has no sockets and no clock,
/// so it runs in the simulator too.
#pragma once

#include "server/etcd/cluster_service.hpp"
#include "server/etcd/kv_service.hpp"
#include "server/etcd/lease_service.hpp"
#include "server/etcd/lock_service.hpp"
#include "server/etcd/logins/auth_service.hpp"
#include "server/etcd/metrics_page.hpp"
#include "server/etcd/watches/watch_feed.hpp"

namespace atomix::server::etcd {

/// The front end must outlive its calls.
class front_end final : public http::service {
 public:
  front_end(cluster_access cluster, member_identity self, const service_limits& limits = {});
  front_end(const front_end&) = delete;
  front_end& operator=(const front_end&) = delete;
  ~front_end() override = default;

  [[nodiscard]] std::shared_ptr<http::exchange> open(
      caller& from, const http::request_head& head, std::function<void()> on_output) override {
    return open_call(from, call_head::from(head), std::move(on_output));
  }
  [[nodiscard]] http::response refusal(int status, const absl::Status& why) const override {
    return {status, {json_type}, json_error(why, false)};
  }
  [[nodiscard]] std::size_t held_bytes() const override { return calls_.held_bytes; }

  [[nodiscard]] std::shared_ptr<call> open_call(
      caller& from, const call_head& head, std::function<void()> on_output);
  /// Call this before the first call, and then about ten times a second.
  void tick(std::uint64_t now_ms);
  /// Ends all streams and all lock waits, and refuses new calls. Other calls go on.
  void stop();
  [[nodiscard]] const call_list& calls() const { return calls_; }
  void measure(port_figures& into) const {
    into.calls = counts_;
    into.watchers = feed_.watchers();
    into.held_bytes = calls_.held_bytes;
  }

 private:
  using server = std::function<void(call&)>;
  struct route {
    server serve;
    call_counts* counts = nullptr;  // null: a probe, which takes any method
    bool needs_name = false;    // the caller must authenticate once there are rules or passwords
    bool reaches_keys = false;  // if so, a token is accepted only while the passwords are current
    bool answers_at_once = false;   // it holds nothing, so it is served beyond the limit of calls
    server refuse_token = nullptr;  // serves a call with an invalid token; null: the call fails
  };
  // A call that waits until this member knows the current rules and passwords.
  struct early_call {
    std::weak_ptr<call> opened;
    const route* to;
    std::string token;
    std::uint64_t since_ms = 0;
  };

  /// `grpc` is a full path, or the part after "/etcdserverpb.". Each of `json` is the part after
  /// "/v3/".
  void add_route(
      const char* grpc,
      std::initializer_list<const char*> json,
      const server& serve,
      bool needs_name = true);
  void add_probe(const char* path, const server& serve);
  void add_lock_routes();
  void add_member_routes();
  [[nodiscard]] absl::Status dispatch(call& c, const call_head& head);
  [[nodiscard]] bool awaits_logins(const call& c, const route& to, const std::string& token) const;
  void admit_early_calls();
  void admit(call& c, const route& to, const std::string& token);
  [[nodiscard]] bool has_outdated_token(const call& c) const;
  void on_logins_changed();

  call_list calls_;
  backend backend_;
  kv_service keys_{backend_};
  lease_service leases_{backend_};
  lock_service locks_{backend_};
  last_known known_{backend_};
  cluster_service members_{backend_, known_};
  login_table logins_{backend_, [this] { on_logins_changed(); }};
  auth_service passwords_{backend_, logins_};
  watch_feed feed_{backend_};
  std::map<std::string, route> routes_;  // by path
  counts_by_method counts_;
  std::vector<early_call> early_;
  bool is_stopped_ = false;
};

}  // namespace atomix::server::etcd
