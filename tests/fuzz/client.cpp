// SPDX-License-Identifier: Apache-2.0
// What clients send, up to the resources: the gateway takes it, and the applier what comes of it.
#include "actors/applier/applier.hpp"
#include "actors/gateway/gateway.hpp"

#include <caf/actor_system_config.hpp>
#include <caf/scheduler/test_coordinator.hpp>

#include <utility>

#include "tests/fuzz/connection.hpp"
#include "tests/fuzz/lone_node.hpp"
#include "tests/fuzz/target.hpp"

namespace {

using namespace atomix;

/// Whatever is sent reaches nobody.
class deaf_network final : public net::transport {
 public:
  absl::StatusOr<net::address> listen(
      const net::address& local, net::connection_handler&) override {
    return local;
  }
  net::connection_id dial(const net::address&, net::connection_handler&) override { return {}; }
  void send(net::connection_id, std::string) override {}
  void close(net::connection_id) override {}
};

/// Runs actors when it is told to, on this thread.
class stage {
 public:
  stage() {
    config_.set("scheduler.policy", caf::atom("testing"));
    system_.emplace(config_);
  }
  [[nodiscard]] caf::actor_system& system() { return *system_; }
  void run() {
    constexpr unsigned steps_max = 100'000;
    auto& scheduler = dynamic_cast<caf::scheduler::test_coordinator&>(system_->scheduler());
    unsigned steps = 0;
    while (scheduler.try_run_once())
      ATOMIX_CHECK(++steps < steps_max, "no request keeps a server busy for ever");
  }

 private:
  caf::actor_system_config config_;
  std::optional<caf::actor_system> system_;
};

/// A leader without others, and its clients.
class fake_server {
 public:
  explicit fake_server(stage& on) : stage_(on) {
    actors::world outside;
    outside.network = &network_;
    actors::replica_setup setup;
    setup.name = "n1";
    constexpr std::uint64_t pause_ms = 1'000;  // so that timers fire and sessions expire
    all_.node = stage_.system().spawn(fuzz::lone_node, pause_ms);
    all_.gateway = stage_.system().spawn(
        actors::gateway, outside, setup, actors::close_connection{[](net::connection_id) {}});
    all_.applier = stage_.system().spawn(
        actors::applier,
        outside,
        actors::applier_parts{actors::id_of("n1"), setup.registry, setup.sessions, nullptr});
    tell_all(all_);
    const actors::leadership lead{term_t{1}, actors::id_of("n1")};
    actors::roster known;
    known.mine.id = lead.leader;
    caf::anon_send(all_.gateway, std::move(known));
    caf::anon_send(all_.applier, lead);
    caf::anon_send(all_.gateway, lead);
    stage_.run();
  }
  ~fake_server() {
    caf::anon_send_exit(all_.gateway, caf::exit_reason::kill);
    caf::anon_send_exit(all_.applier, caf::exit_reason::kill);
    caf::anon_send_exit(all_.node, caf::exit_reason::kill);
    stage_.run();
  }
  fake_server(const fake_server&) = delete;
  fake_server& operator=(const fake_server&) = delete;

  template <class Message>
  void tell_gateway(Message message) {
    caf::anon_send(all_.gateway, std::move(message));
    stage_.run();
  }

 private:
  void tell_all(const actors::replica_refs& others) {
    caf::anon_send(all_.node, others);
    caf::anon_send(all_.gateway, others);
    caf::anon_send(all_.applier, others);
  }

  stage& stage_;
  deaf_network network_;
  actors::replica_refs all_;
};

}  // namespace

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  // Never destroyed: at the end of the process CAF's own statics would be gone before it.
  static stage& everybody = *new stage;
  fake_server subject{everybody};
  net::connection_id client;
  for (net::frame& f : fuzz::frames_in(fuzz::text_of(data, size))) {
    // Each greeting is of the next one.
    if (f.type == net::frame_type::client_hello) {
      client = net::connection_id{client.value() + 1};
      subject.tell_gateway(actors::connection_opened{client, "somebody"});
      // Without this flag, no input would get a session. The input's own fields come later, and
      // win.
      wire::ClientHello flags;
      flags.set_hears_denials(true);
      f.payload = shared_bytes{flags.SerializeAsString().append(f.payload.view())};
    }
    subject.tell_gateway(actors::inbound{client, {std::move(f)}});
  }
  return 0;
}
