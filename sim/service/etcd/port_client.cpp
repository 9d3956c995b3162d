// SPDX-License-Identifier: Apache-2.0
#include "sim/service/etcd/port_client.hpp"

namespace atomix::simulated_etcd {

port_client::port_client(
    const sim::program_parts& client,
    sim::client_holdings& holdings,
    std::shared_ptr<port_cluster> cluster,
    request_observer observer,
    port_caller::on_end done)
    : caller_(client, holdings, std::move(cluster), std::move(observer), std::move(done)),
      favourite_(client.at.rng_for("favourite call of etcd's port").next()) {
  prng rng = client.at.rng_for("limits of etcd's store");
  kv::Configure tiny;
  tiny.set_slice_keys_max(rng.chance(2, 3) ? 2 : 40);
  tiny.set_history_bytes(8'000);
  if (rng.chance(1, 6)) tiny.set_quota_bytes(2'500);
  port_.cluster().store().command<kv::Usage>(tiny, [](const auto&) {});
}

// A third of the operations are of one kind in each run, so that clients contend.
void port_client::operate(prng rng) {
  rng_ = rng;
  caller_.begin();
  if (rng_.chance(1, 100) && !port_.cluster().is_denied()) return revoke_rule();
  using operation = void (*)(port_client&);
  constexpr operation write = [](port_client& c) {
    c.keys_.write();
  };
  constexpr operation read = [](port_client& c) {
    c.keys_.read();
  };
  constexpr operation use_watchers = [](port_client& c) {
    c.watch();
  };
  constexpr std::array<operation, 14> operations{
      write,
      write,
      write,
      [](port_client& c) {
        c.caller_.add_ends(1);
        c.keys_.write_and_compact();
        c.watch();
      },
      [](port_client& c) { c.keys_.count_up(); },
      read,
      read,
      use_watchers,
      use_watchers,
      [](port_client& c) { c.leases_.use_lease(); },
      [](port_client& c) { c.locks_.lock(); },
      [](port_client& c) { c.locks_.campaign(); },
      [](port_client& c) { c.ask_member(); },
      [](port_client& c) { c.logins_.log_in(); }};
  const std::uint64_t which = rng_.chance(1, 3) ? favourite_ : rng_.next();
  operations.at(which % operations.size())(*this);
}

void port_client::ask_member() {
  constexpr std::array operations{
      &member_calls::list_members,
      &member_calls::read_status,
      &member_calls::use_alarms,
      &member_calls::move_leader,
      &member_calls::probe,
      &member_calls::probe};
  const std::uint64_t which = rng_.below(operations.size() + 1);
  which == operations.size() ? misuse() : (members_.*operations.at(which))();
}

void port_client::wind_up() {
  caller_.begin();
  port_.cluster().deny(false);
  locks_.stop_observing();
  logins_.close_stream();
  kv::Range any;
  any.set_key("a");
  keys_.read_range(any, [this](const kv::RangeResult& now) {
    if (!goal_) goal_ = now.header().revision();
    if (!watchers_.wind_up(*goal_))
      return caller_.end(absl::UnavailableError("a watcher is behind"));
    port_.probe("/readyz", [this](int status, const std::string&, const open_call&) {
      caller_.end(
          status == 200 ? absl::OkStatus() : absl::UnavailableError("the port is not ready"));
    });
  });
}

void port_client::watch() {
  const std::uint64_t choice = rng_.below(8);
  if (choice < 4 && watchers_.size() < 5) {
    sim::store_draws draw = caller_.draws(leases_.own());
    watchers_.add(rng_, draw, caller_.revision_told_to_anybody());
  }
  if (choice == 4) watchers_.cancel_one(rng_);
  if (choice == 5) watchers_.disturb(rng_);
  if (rng_.chance(1, 2)) watchers_.request_progress(caller_.revision_told_to_anybody());
  rng_.chance(1, 2) ? keys_.write() : caller_.succeed();
}

// A check of the watchers' rights that is under way may delay the next one.
void port_client::revoke_rule() {
  port_.cluster().deny(true);
  const bool lasts =
      port_.cluster().open_queries() == 0 && watchers_.size() != 0 && rng_.chance(1, 2);
  port_.after((lasts ? 4'800 : 300) * sim::millisecond, [this, lasts] {
    port_.after(200 * sim::millisecond, [this, lasts] {
      if (lasts && port_.cluster().is_denied()) watchers_.expect_none();
      port_.cluster().deny(false);
    });
  });
  keys_.write();
}

void port_client::misuse() {
  const auto unused = [this](const api::Done&, const open_call&) {
    caller_.succeed();
  };
  const bool is_json = rng_.chance(1, 2);
  const kv::Put put = caller_.draws(leases_.own()).put();
  const std::uint64_t kind = rng_.below(5);
  if (kind == 0) {
    caller_.ask<api::Done>(
        rpcs::add_user, put, unused, {call_terms{is_json}, absl::UnimplementedError("")});
  } else if (kind == 1) {
    const call_terms terms{.is_json = is_json, .is_from_browser = true};
    caller_.ask<api::Done>(rpcs::put, put, unused, {terms, absl::PermissionDeniedError("")});
  } else if (kind == 2) {
    const call_terms terms{.is_json = true, .is_get = true};
    caller_.ask<api::Done>(rpcs::put, put, unused, {terms, absl::UnimplementedError("")});
  } else {
    // The request breaks off, or has a field of the wrong type.
    const std::array<std::string, 2> in_grpc{{{"\0\0\0\0\3\x0a", 6}, {"\0\0\0\0\2\x0a\7", 7}}};
    const std::array<std::string, 2> in_json{
        R"({"key":"YQ==")", R"({"key":"YQ==","prev_kv":"true"})"};
    const expected_end wanted{call_terms{is_json}, absl::InvalidArgumentError("")};
    const auto answered = [this](const api::Done&, const open_call&) {
      port_.require(false, "a malformed request is served");
    };
    const auto opened = port_.open<api::Done>(
        rpcs::put, caller_.terms_for(wanted), answered, caller_.on_error(wanted));
    opened->send_bytes((is_json ? in_json : in_grpc).at(kind - 3));
    opened->end_input();
  }
}

}  // namespace atomix::simulated_etcd
