// SPDX-License-Identifier: Apache-2.0
/// \file The services of etcd's port on the session of a simulated client, and calls to them.
#pragma once

#include "sim/workload/workload.hpp"

#include <list>

#include "tools/etcd/front_end.hpp"

namespace atomix::tools {

namespace kv = resources::store::proto;

/// Receivers run in events of their own, and not after the port is destroyed.
class simulated_port {
 public:
  using open_call = std::shared_ptr<etcd::call>;
  using on_end = std::function<void(const absl::Status&)>;
  static constexpr std::uint64_t election_timeout_ms = 400;

  simulated_port(const sim::program_parts& client, const std::shared_ptr<invoker>& session);

  /// `method` is a path of gRPC, or follows "/etcdserverpb.".
  template <class Response>
  [[nodiscard]] open_call open(
      const std::string& method, std::function<void(Response&)> use, on_end ended) {
    const auto response = std::make_shared<Response>();
    return open(
        method, response, [response, use = std::move(use)] { use(*response); }, std::move(ended));
  }
  static void send(const open_call& to, const etcd::message& request);
  /// Its receivers are not called any more.
  void cancel(const open_call& gone);
  /// So long the client takes no responses of this call.
  void stop_reading(const open_call& slow, sim::sim_duration time);

  /// Calls `then` after the delay.
  void after(sim::sim_duration delay, std::function<void()> then);
  [[nodiscard]] sim::sim_time now() const { return world_.now(); }
  void require(bool holds, const std::string& otherwise) const;

 private:
  struct exchange {
    open_call opened;
    std::shared_ptr<etcd::message> response;
    std::function<void()> use;
    on_end ended;
    sim::sim_time reads_from = 0;
    etcd::message_reader reader{etcd::encoding::grpc};
  };

  [[nodiscard]] open_call open(
      const std::string& method,
      std::shared_ptr<etcd::message> response,
      std::function<void()> use,
      on_end ended);
  void tick();
  void read_soon();
  void read(exchange& from);

  sim::world& world_;
  sim::findings& findings_;
  const sim::process_id process_;
  const std::string client_;
  etcd::front_end services_;
  etcd::caller caller_;
  const std::shared_ptr<bool> will_read_ = std::make_shared<bool>(false);
  std::list<std::shared_ptr<exchange>> open_;
};

}  // namespace atomix::tools
