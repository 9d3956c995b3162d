// SPDX-License-Identifier: Apache-2.0
/// \file A client of etcd's port in a simulated run: random calls, and checks of their answers.
/// The history checks what the port sends to the store; this checks what it makes of the replies.
#pragma once

#include "tools/sim/port_watchers.hpp"

namespace atomix::tools {

class port_client {
 public:
  /// `done` is called at the end of each operation.
  port_client(
      const sim::program_parts& client,
      sim::client_holdings& holdings,
      const std::shared_ptr<invoker>& session,
      simulated_port::on_end done);

  /// Begins an operation of one or several calls.
  void operate(prng chance);
  /// An operation that succeeds once all watchers have caught up.
  void check_watchers();

 private:
  struct own_lease {
    std::int64_t id = 0;  // 0: none
    std::int64_t ttl_s = 0;
    sim::sim_time renewed = 0;  // when the last confirmed renewal was sent
  };

  /// An error ends the operation. Returns the call.
  template <class Response, class Use>
  std::weak_ptr<etcd::call> ask(const std::string& method, const etcd::message& request, Use use) {
    const auto take = [this, use = std::move(use)](Response& response) {
      note_revision(response.header().revision());
      use(response);
    };
    const auto opened = port_.open<Response>(method, take, [this](const absl::Status& how) {
      if (absl::IsNotFound(how)) lease_ = {};
      if (!how.ok()) done_(how);
    });
    simulated_port::send(opened, request);
    return opened;
  }
  void succeed() { done_(absl::OkStatus()); }
  void note_revision(std::int64_t revision);
  [[nodiscard]] std::int64_t revision_told_to_anybody() const;

  // Keys and watchers.
  [[nodiscard]] kv::Range draw_range();
  void write();
  void write_and_compact();
  void count_up();
  void count_up_from(const kv::Entry& before);
  void read();
  void watch();

  // In port_client_leases.cpp.
  void use_lease();
  void grant();
  void renew();
  void revoke();
  void check_end_of_lease();
  void lock();
  void campaign();
  void give_up_later(const std::weak_ptr<etcd::call>& waiting);
  /// Checks that `key` was the first in line at that revision, and removes it later.
  void hold(const std::string& name, const std::string& key, std::int64_t revision);

  simulated_port port_;
  sim::client_holdings& holdings_;
  const std::string name_;
  const simulated_port::on_end done_;
  const std::uint64_t favourite_;
  port_watchers watchers_{port_};
  prng chance_{0};
  std::int64_t told_ = 1;  // the highest revision
  std::optional<std::int64_t> goal_;
  own_lease lease_;
};

}  // namespace atomix::tools
