// SPDX-License-Identifier: Apache-2.0
#include "sim/operator/extra_server.hpp"

#include "raft/base/crc32c.hpp"

#include <absl/strings/str_cat.h>

#include <utility>

namespace atomix::sim {

extra_server::extra_server(
    operator_desk& desk, actors::replica_setup setup, std::unique_ptr<disk> media)
    : desk_(desk), setup_(std::move(setup)), media_(std::move(media)) {
  if (setup_.uuid.empty()) setup_.uuid = desk_.new_uuid();
  setup_.on_failure = [this](const absl::Status& why) {
    failure_ = why;
    desk_.where.after(0, process_id{}, [this, life = std::weak_ptr{is_alive_}] {
      if (!life.expired()) end(ending::killed);
    });
  };
}

absl::Status extra_server::start(actors::core_observer* observer) {
  world& where = desk_.where;
  const host_id host = desk_.net.paths().find(setup_.listen.host);
  const std::string lane =
      host == desk_.host() ? operator_name : desk_.members.members()[host].name;
  failure_ = absl::OkStatus();
  is_alive_ = std::make_shared<bool>(true);
  desk_.net.paths().set_power(host, true);
  life_ = std::make_unique<process>(where, lane, local_clock{});
  const process_id who = life_->id();
  port_ = desk_.net.attach(host, who);
  desk_.net.expect_refusals(who);
  worker_ = std::make_unique<disk_worker>(where, who, *media_, manner_);
  const auto log = [&where, who, name = setup_.name](actors::severity, const std::string& text) {
    where.note(trace_kind::log, who, crc32c(text), [&] { return absl::StrCat(name, ": ", text); });
  };
  const std::uint64_t seed = where.chance_of_life(who, "server").next();
  auto started = actors::replica_actors::start(
      life_->system(), {port_.get(), media_.get(), worker_.get(), seed, log, observer}, setup_);
  media_->complete_syncs();
  if (!started.ok()) {
    end(ending::killed);
    return started.status();
  }
  actors_ = *std::move(started);
  return absl::OkStatus();
}

void extra_server::end(ending how) {
  if (life_ == nullptr) return;
  port_->detach_now(how != ending::power_loss);
  life_->kill();
  if (how == ending::power_loss) media_->crash();
  if (how != ending::power_loss) media_->kill();
  actors_.reset();
  worker_.reset();
  port_.reset();
  life_.reset();
  is_alive_.reset();
}

}  // namespace atomix::sim
