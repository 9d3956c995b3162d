// SPDX-License-Identifier: Apache-2.0
#include "sim/real/fault_network.hpp"

#include "sim/real/datagram_relay.hpp"
#include "sim/real/proxied_connection.hpp"

#include <absl/strings/str_cat.h>
#include <asio/executor_work_guard.hpp>
#include <asio/post.hpp>

#include <future>
#include <thread>

namespace atomix::sim::real {

using asio::ip::tcp;

struct fault_network::parts {
  parts(std::size_t hosts, std::uint64_t seed) : paths(hosts, seed) {}

  network_paths paths;
  std::vector<tcp::acceptor> doors;  // the members' ports, then the one for the programs
  std::vector<net::address> fronts;
  std::optional<datagram_relay> relay;
  std::vector<std::shared_ptr<proxied_connection>> connections;
  asio::executor_work_guard<asio::io_context::executor_type> work{paths.loop.get_executor()};
  std::thread thread;

  absl::StatusOr<std::uint16_t> open_door();
  absl::Status open_to_programs(const host_counts& hosts);
  void accept(host_id member);
  void take(host_id member, tcp::socket socket);
  void poke_all();

  template <class Task>
  void post(Task task) {
    asio::post(paths.loop, std::move(task));
  }
  template <class Task>
  auto ask(Task task) {
    std::packaged_task<decltype(task())()> asked{std::move(task)};
    auto answer = asked.get_future();
    post([job = std::move(asked)]() mutable { job(); });
    return answer.get();
  }
};

absl::StatusOr<std::uint16_t> fault_network::parts::open_door() {
  std::error_code error;
  tcp::acceptor door{paths.loop};
  door.open(tcp::v4(), error);
  if (!error) door.bind({asio::ip::address_v4::loopback(), 0}, error);
  if (!error) door.listen(asio::socket_base::max_listen_connections, error);
  if (error)
    return absl::UnavailableError(absl::StrCat("No free port on 127.0.0.1: ", error.message()));
  return doors.emplace_back(std::move(door)).local_endpoint().port();
}

absl::Status fault_network::parts::open_to_programs(const host_counts& hosts) {
  const auto door = open_door();
  if (!door.ok()) return door.status();
  return relay.emplace(paths, paths.host_addresses.emplace(hosts, *door)).open();
}

void fault_network::parts::accept(host_id member) {
  doors[member].async_accept([this, member](const std::error_code& error, tcp::socket socket) {
    if (error == asio::error::operation_aborted) return;
    if (!error) take(member, std::move(socket));
    accept(member);
  });
}

void fault_network::parts::take(host_id member, tcp::socket socket) {
  std::erase_if(connections, [](const auto& c) { return c->is_over(); });
  const auto to = member < fronts.size() ? std::optional{member} : std::nullopt;
  connections.push_back(std::make_shared<proxied_connection>(paths, std::move(socket), to));
  connections.back()->start();
}

void fault_network::parts::poke_all() {
  // A connection may end meanwhile; none is added.
  for (const auto& c : connections)
    c->poke();
}

fault_network::fault_network(std::unique_ptr<parts> p) : parts_(std::move(p)) {}

absl::StatusOr<std::unique_ptr<fault_network>> fault_network::start(
    const host_counts& hosts, bool has_programs, std::uint64_t seed) {
  auto p = std::make_unique<parts>(hosts.all(), seed);
  for (host_id member = 0; member < hosts.replicas; ++member) {
    p->paths.names.push_back(hosts.name_of(member));
    const auto door = p->open_door();
    if (!door.ok()) return door.status();
    p->fronts.push_back({"127.0.0.1", *door});
  }
  if (has_programs) {
    if (absl::Status opened = p->open_to_programs(hosts); !opened.ok()) return opened;
  }
  p->thread = std::thread{[&loop = p->paths.loop] { loop.run(); }};
  return std::unique_ptr<fault_network>{new fault_network{std::move(p)}};
}

fault_network::~fault_network() {
  parts_->paths.loop.stop();
  parts_->thread.join();
}

const std::vector<net::address>& fault_network::fronts() const {
  return parts_->fronts;
}

const std::optional<run_addresses>& fault_network::host_addresses() const {
  return parts_->paths.host_addresses;
}

void fault_network::lead_to(std::vector<net::address> members) {
  parts_->post([&p = *parts_, to = std::move(members)]() mutable {
    p.paths.members = std::move(to);
    for (host_id i = 0; i < p.doors.size(); ++i)
      p.accept(i);
  });
}

void fault_network::know_processes(std::vector<pid_t> members) {
  parts_->post(
      [&p = *parts_, all = std::move(members)]() mutable { p.paths.processes = std::move(all); });
}

void fault_network::block(std::vector<host_pair> pairs) {
  parts_->post([&p = *parts_, all = std::move(pairs)] {
    for (const auto& [from, to] : all)
      ++p.paths.path(from, to).blocks;
  });
}

void fault_network::unblock(std::vector<host_pair> pairs) {
  parts_->post([&p = *parts_, all = std::move(pairs)] {
    for (const auto& [from, to] : all)
      --p.paths.path(from, to).blocks;
    p.poke_all();
  });
}

void fault_network::harm(std::vector<host_pair> pairs, link_harm how) {
  parts_->post([&p = *parts_, all = std::move(pairs), how] {
    for (const auto& [from, to] : all)
      p.paths.path(from, to).harm = how;
  });
}

void fault_network::reset(std::vector<host_pair> pairs) {
  parts_->post([&p = *parts_, all = std::move(pairs)] {
    for (const auto& c : p.connections) {
      for (const auto& [from, to] : all)
        if (c->joins(from, to)) c->reset();
    }
  });
}

bool fault_network::lose_end(host_id member, lost_end which, std::chrono::milliseconds silence) {
  return parts_->ask([&p = *parts_, member, which, silence] {
    bool has_hit = false;
    for (const auto& c : p.connections) {
      for (host_id to = 0; to < p.paths.all.size(); ++to)
        has_hit |= to != member && c->joins(member, to) && c->lose_end(member, which, silence);
    }
    return has_hit;
  });
}

void fault_network::heal() {
  parts_->post([&p = *parts_] {
    for (auto& row : p.paths.all) {
      for (network_path& each : row)
        each = {0, {}, each.effects};
    }
    for (const auto& c : p.connections)
      c->reset_if_half();
    p.poke_all();
  });
}

network_counts fault_network::counts() const {
  return parts_->ask([&p = *parts_] { return p.paths.counts; });
}

path_effects fault_network::effects_on(const std::vector<host_pair>& pairs) const {
  return parts_->ask([&p = *parts_, &pairs] {
    path_effects sums;
    for (const auto& [from, to] : pairs) {
      sums.cut += p.paths.path(from, to).effects.cut;
      sums.harmed += p.paths.path(from, to).effects.harmed;
    }
    return sums;
  });
}

}  // namespace atomix::sim::real
