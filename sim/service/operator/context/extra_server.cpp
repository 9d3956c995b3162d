// SPDX-License-Identifier: Apache-2.0
#include "sim/service/operator/context/extra_server.hpp"

#include "actors/rules/message_record.hpp"
#include "sim/world/engine/time_of_day.hpp"

#include <utility>

namespace atomix::sim {

extra_server::extra_server(
    operator_context& context, actors::replica_setup setup, std::unique_ptr<disk> media)
    : context_(context),
      setup_(std::move(setup)),
      media_(std::move(media)),
      shown_(certificate_for(setup_)) {
  if (setup_.uuid.empty()) setup_.uuid = context_.new_uuid();
  setup_.on_failure = [this](const absl::Status& why) {
    failure_ = why;
    context_.world.after(0, process_id{}, [this, life = std::weak_ptr{is_alive_}] {
      if (!life.expired()) end(ending::killed);
    });
  };
}

absl::Status extra_server::start(actors::core_observer* observer) {
  world& where = context_.world;
  const host_id host = context_.network.paths().find(setup_.listen.host);
  const std::string lane =
      host == context_.host() ? operator_name : context_.cluster.host_of(host).name();
  is_alive_ = std::make_shared<bool>(true);
  context_.network.paths().set_power(host, true);
  process_ = std::make_unique<process>(where, lane, clock_);
  const process_id who = process_->id();
  port_ = context_.network.attach(host, who);
  port_->show(shown_);
  context_.cluster.traffic().expect_refusals(who);
  worker_ = std::make_unique<disk_worker>(where, who, *media_, manner_);
  const actors::log_sink log = [this, to_trace = log_to_trace(where, who, setup_.name + ": ")](
                                   actors::severity level, const std::string& text) {
    log_ += text + '\n';
    to_trace(level, text);
  };
  const std::uint64_t seed = where.rng_of_life(who, "server").next();
  actors::world outside{port_.get(), media_.get(), worker_.get(), seed, log, observer};
  outside.time_of_day_ms = time_of_day_of(where, seed);
  auto started = actors::replica_actors::start(process_->system(), outside, setup_);
  media_->complete_syncs();
  if (!started.ok()) {
    end(ending::killed);
    return started.status();
  }
  actors_ = *std::move(started);
  return absl::OkStatus();
}

bool extra_server::start_or_report(actors::core_observer* observer) {
  const absl::Status started = start(observer);
  if (!started.ok()) {
    context_.report(
        "recovery", "its server " + setup_.name + " does not start: " + started.ToString());
  }
  return started.ok();
}

void extra_server::empty_disk() {
  media_ = context_.new_disk();
  setup_.uuid = context_.new_uuid();
  setup_.no_new_cluster = true;
}

void extra_server::end(ending how) {
  if (process_ == nullptr) return;
  port_->detach_now(how != ending::power_loss);
  process_->kill();
  how == ending::power_loss ? media_->crash() : media_->kill();
  actors_.reset();
  worker_.reset();
  port_.reset();
  process_.reset();
  is_alive_.reset();
}

std::unique_ptr<extra_server> found_other_cluster(
    operator_context& context,
    actors::replica_setup setup,
    const std::string& uuid,
    const std::optional<actors::member>& learner) {
  if (setup.uuid.empty()) setup.uuid = context.new_uuid();
  const cluster_age::founder self{
      actors::id_of(setup.uuid), {setup.uuid, setup.name, setup.listen.to_string()}};
  auto members = cluster_age::first_configuration({self}, setup.registry, setup.sessions);
  members.cluster = uuid;
  // Otherwise its leader adds the record, and the cluster no longer looks new.
  actors::message_record{setup.registry}.write_to(members);
  if (learner) {
    const std::string former = context.new_uuid();
    members.learners = {actors::id_of(former)};
    members.members[actors::id_of(former)] = {former, learner->name, learner->address.to_string()};
  }
  raft::log_options log;
  log.directory = data_directory;
  log.cluster = setup.cluster;
  log.node = setup.name;
  log.fresh_uuid = setup.uuid;
  log.segment_bytes = setup.segment_bytes;
  auto media = context.new_disk();
  cluster_age{std::uint64_t{1} << 48U, 0}.leave_on(*media, log, members);
  return std::make_unique<extra_server>(context, std::move(setup), std::move(media));
}

}  // namespace atomix::sim
