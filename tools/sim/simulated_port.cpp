// SPDX-License-Identifier: Apache-2.0
#include "tools/sim/simulated_port.hpp"

namespace atomix::tools {
namespace {

etcd::cluster_access access_by(const std::shared_ptr<invoker>& session) {
  etcd::cluster_access access;
  access.session = [session](etcd::traffic, const auto&) {
    return session;
  };
  access.leader = [] {
    return cluster_leader{"leader", 1};
  };
  access.members = [] {
    return std::vector<cluster_member>{};
  };
  return access;
}

}  // namespace

simulated_port::simulated_port(
    const sim::program_parts& client, const std::shared_ptr<invoker>& session)
    : world_(client.at),
      findings_(client.found),
      process_(client.process),
      client_(client.client),
      services_(
          access_by(session),
          {"cluster", client_, "url", election_timeout_ms},
          {.progress_interval = std::chrono::milliseconds{700}}) {
  tick();
}

void simulated_port::after(sim::sim_duration delay, std::function<void()> then) {
  world_.after(delay, process_, [life = std::weak_ptr{will_read_}, then = std::move(then)] {
    if (!life.expired()) then();
  });
}

void simulated_port::require(bool holds, const std::string& otherwise) const {
  if (!holds) findings_.add("etcd's port", otherwise, client_);
}

void simulated_port::tick() {
  services_.tick(now() / sim::millisecond);
  after(100 * sim::millisecond, [this] { tick(); });
}

simulated_port::open_call simulated_port::open(
    const std::string& method,
    std::shared_ptr<etcd::message> response,
    std::function<void()> use,
    on_end ended) {
  const std::string path = method.starts_with('/') ? method : "/etcdserverpb." + method;
  open_call opened =
      services_.open_call(caller_, {"POST", path, etcd::encoding::grpc}, [this] { read_soon(); });
  open_.push_back(
      std::make_shared<exchange>(
          exchange{opened, std::move(response), std::move(use), std::move(ended)}));
  return opened;
}

void simulated_port::send(const open_call& to, const etcd::message& request) {
  to->add_input(encode_response(request, etcd::encoding::grpc, false));
}

void simulated_port::cancel(const open_call& gone) {
  for (const auto& each : open_)
    if (each->opened == gone) each->opened.reset();
  read_soon();
}

void simulated_port::stop_reading(const open_call& slow, sim::sim_duration time) {
  for (const auto& each : open_)
    if (each->opened == slow) each->reads_from = now() + time;
  after(time, [this] { read_soon(); });
}

void simulated_port::read_soon() {
  if (std::exchange(*will_read_, true)) return;
  after(0, [this] {
    *will_read_ = false;
    for (const auto& each : std::list{open_})
      if (each->reads_from <= now()) read(*each);
    std::erase_if(open_, [](const auto& each) { return each->opened == nullptr; });
  });
}

void simulated_port::read(exchange& from) {
  while (from.opened != nullptr && !from.opened->output().empty()) {
    std::string_view bytes = from.opened->output();
    const std::size_t size = bytes.size();
    const absl::StatusOr<bool> is_whole = from.reader.read(bytes, *from.response);
    require(is_whole.ok(), "a response cannot be read");
    from.opened->consume_output(size);
    if (is_whole.value_or(false)) from.use();
  }
  if (from.opened != nullptr && from.opened->has_ended())
    from.ended(std::exchange(from.opened, nullptr)->end().value_or(absl::OkStatus()));
}

}  // namespace atomix::tools
