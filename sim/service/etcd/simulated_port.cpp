// SPDX-License-Identifier: Apache-2.0
#include "sim/service/etcd/simulated_port.hpp"

namespace atomix::simulated_etcd {
namespace {

// With tiny sizes, a few events fill a response, a fragment or a stream.
server::etcd::service_limits draw_service_limits(prng& rng) {
  server::etcd::service_limits limits{.request_bytes = 1'024};
  limits.progress_interval = std::chrono::milliseconds{700};
  if (rng.chance(1, 4)) limits.txn_ops = 4;
  if (rng.chance(1, 3)) return limits;
  limits.unread_bytes = 100;
  limits.response_bytes = 60;
  limits.fragment_bytes = 40;
  return limits;
}

server::etcd::member_identity identity_in(const port_cluster& cluster) {
  const cluster_member& self = cluster.self();
  return {
      port_cluster::name,
      self.name,
      port_cluster::url_of(self),
      port_cluster::election_timeout_ms,
      self.address};
}

}  // namespace

simulated_port::simulated_port(
    const sim::program_parts& client,
    std::shared_ptr<port_cluster> cluster,
    request_observer observer)
    : cluster_(std::move(cluster)),
      claims_(client.claim),
      client_(client.client),
      observer_(std::move(observer)),
      noise_(client.at.rng_for("port of " + client.client)),
      limits_(draw_service_limits(noise_)),
      services_(cluster_->access(), identity_in(*cluster_), limits_) {
  tick();
}

// Pending callbacks may still own a call, which must not outlive the services.
simulated_port::~simulated_port() {
  for (const auto& each : open_)
    each->opened->close();
}

void simulated_port::claim(sim::fault_finder find_fault) const {
  claims_({server::etcd::store_name, "etcd's port", client_, std::move(find_fault)});
}

void simulated_port::tick() {
  cluster_->begin_tick(now() / sim::millisecond);
  services_.tick(now() / sim::millisecond);
  for (const auto& each : open_)
    check_deadlines(*each->opened);
  cluster_->end_tick();
  after(100 * sim::millisecond, [this] { tick(); });
}

// The port gives a client's deadline a second more.
void simulated_port::check_deadlines(const open_call& c) const {
  if (c.has_ended()) return;
  const port_knowledge known = cluster_->knowledge();
  const std::uint64_t age_ms = known.clock_ms - c.at_start.clock_ms;
  const call_terms& terms = c.terms();
  require(!terms.has_one_step || age_ms < answer_ms_max, "a call does not time out");
  require(!terms.timeout_ms || age_ms < *terms.timeout_ms + 1'000, "a call outlives its deadline");
  require(
      !terms.requires_leader || !c.streams() || known.has_leader,
      "a stream that requires a leader goes on without one");
}

call_terms simulated_port::draw_terms() {
  call_terms terms{.is_json = noise_.chance(1, 5), .requires_leader = noise_.chance(1, 6)};
  if (!terms.is_json && noise_.chance(1, 6)) terms.timeout_ms = 500 * noise_.between(1, 4);
  return terms;
}

simulated_port::call simulated_port::open(const rpc& method, call_terms terms, receivers to) {
  const auto opened = std::make_shared<open_call>(method, std::move(terms), noise_.fork());
  if (!method.streams) opened->exchanges = cluster_->record();
  opened->at_start = cluster_->knowledge();
  open_.push_back(std::make_shared<reader>(reader{opened, std::move(to)}));
  opened->open(
      services_, opened->terms().has_certificate ? named_ : nameless_, [this, &c = *opened] {
        c.at_output = cluster_->knowledge();
        read_soon();
      });
  return opened;
}

void simulated_port::probe(
    const char* path, const std::function<void(int, const std::string&, const open_call&)>& use) {
  const auto ended = [use](const absl::Status&, const open_call& c) {
    use(c.http_status(), c.body(), c);
  };
  const call_terms terms{.is_json = true, .has_certificate = false, .is_get = true};
  open({path}, terms, {nullptr, nullptr, ended})->end_input();
}

void simulated_port::send(
    const call& to, const rpc& method, const server::etcd::message& request) const {
  if (observer_) observer_(method.grpc_path, request);
  to->send(request);
}

void simulated_port::cancel(const call& gone) {
  gone->close();
  read_soon();
}

void simulated_port::stop_reading(const call& slow, sim::sim_duration time) {
  for (const auto& each : open_)
    if (each->opened == slow) each->reads_from = now() + time;
  after(time, [this] { read_soon(); });
}

bool simulated_port::has_read(const call& stream, sim::sim_duration time) const {
  return std::ranges::any_of(open_, [&](const auto& each) {
    return each->opened == stream && each->reads_from + time <= now();
  });
}

void simulated_port::read_soon() {
  if (std::exchange(will_read_, true)) return;
  after(0, [this] {
    will_read_ = false;
    for (const auto& each : std::list{open_})
      if (each->reads_from <= now()) read(*each);
    std::erase_if(open_, [](const auto& each) { return each->opened->is_closed(); });
    const bool holds_memory =
        services_.held_bytes() + named_.held_bytes + nameless_.held_bytes != 0;
    require(!open_.empty() || !holds_memory, "memory is counted for calls that have ended");
  });
}

void simulated_port::read(reader& from) {
  open_call& c = *from.opened;
  c.receive();
  const bool has_ended = c.has_ended();
  while (from.to.response != nullptr) {
    const absl::StatusOr<bool> has_next = c.next(*from.to.response);
    require(has_next.ok(), std::string{has_next.status().message()});
    if (!has_next.value_or(false)) break;
    check_header(*from.to.response);
    ++from.responses;
    from.to.use(c);
  }
  if (!has_ended || c.is_closed()) return;
  const absl::Status how = from.to.response == nullptr ? absl::OkStatus() : c.end();
  require(!absl::IsDataLoss(how), std::string{how.message()});
  require(
      from.to.response == nullptr || c.streams() || from.responses == (how.ok() ? 1U : 0U),
      "a call has not exactly one of a response and an error");
  from.to.ended(how, c);
  c.close();
}

void simulated_port::check_header(const server::etcd::message& response) const {
  const auto* const field = response.GetDescriptor()->FindFieldByName("header");
  if (field == nullptr) return;
  const auto& header =
      dynamic_cast<const kv::Header&>(response.GetReflection()->GetMessage(response, field));
  require(
      header.cluster_id() == server::etcd::id_of(port_cluster::name)
          && header.member_id() == server::etcd::id_of(cluster_->self().name)
          && header.raft_term() == port_cluster::term,
      "a response has the header of another cluster, member or term");
}

}  // namespace atomix::simulated_etcd
