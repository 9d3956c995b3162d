// SPDX-License-Identifier: Apache-2.0
#include "sim/service/operator/mistakes/stray_servers.hpp"

#include "actors/rules/features.hpp"
#include "sim/world/plans/fault_details.hpp"

#include "raft/core/configuration.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

namespace atomix::sim {

void stray_servers::join(const fault& f) {
  cluster& c = context_.cluster;
  is_twin_ = f.kind == fault_kind::twin;
  const std::string name = is_twin_ ? c.members()[f.target % c.replicas()].name : "stray";
  const net::address told = context_.new_address();
  is_admitted_ = was_removed_ = false;
  actors::replica_setup setup = c.setup_for({name, is_twin_ ? told : context_.new_address()});
  setup.address = told.to_string();
  setup.join = c.addresses();
  newcomer_ = std::make_unique<extra_server>(context_, setup, context_.new_disk());
  newcomer_id_ = actors::id_of(newcomer_->setup().uuid);
  c.properties().add_node(newcomer_id_, name, context_.host());
  c.properties().gone(newcomer_id_);
  c.reserve_members(true);
  context_.announce(
      f,
      {{}, absl::StrCat("a server joins as ", name, " at ", setup.address)},
      context_.has_sent_to(0));
  newcomer_->start_or_report();
  context_.world.at(f.start + f.duration, process_id{}, [this, id = newcomer_id_] {
    if (id == newcomer_id_) end_newcomer();
  });
  if (!is_twin_) remove_newcomer(f.start + f.duration);
}

void stray_servers::end_newcomer() {
  if (newcomer_ == nullptr) return;
  newcomer_.reset();
  context_.cluster.reserve_members(false);
}

void stray_servers::start_newcomer(const fault& f) {
  context_.when(
      [this] { return context_.is_settled(); }, f.start + f.duration / 2, [this, f] { join(f); });
}

/// If the cluster admits the newcomer, the operator removes it while it still runs.
void stray_servers::remove_newcomer(sim_time until) {
  cluster& c = context_.cluster;
  context_.when(
      [this, &c] { return is_admitted_ && c.leader(); },
      until,
      [this, &c] { admin_.ask(*c.leader(), {admin_verb::remove, "stray"}); });
}

void stray_servers::stepped(const raft::status& now, const raft::effects& out) {
  if (newcomer_ == nullptr || now.role != raft::role_name::leader) return;
  for (const raft::entry& e : out.save.entries) {
    if (e.kind != raft::entry_kind::configuration) continue;
    const auto next = raft::decode_configuration(e.data.view());
    const bool is_named = next.ok() && next->members.contains(newcomer_id_);
    if (is_named && was_removed_) {
      context_.report(
          "removed members stay out",
          "its server " + newcomer_->setup().name + " is admitted again after its removal");
    }
    was_removed_ = is_admitted_ && !is_named;
    is_admitted_ = is_admitted_ || is_named;
  }
  // The member with the same name was away, so the twin looks like a replacement. The operator
  // stops it before it has an entry, and the member must get its place back.
  if (is_twin_ && is_admitted_) context_.world.after(0, process_id{}, [this] { end_newcomer(); });
}

void stray_servers::start_clones(const fault& f) {
  context_.when(
      [this] { return context_.is_settled() && clones_.empty(); },
      f.start + f.duration / 2,
      [this, f] { clone_disks(f); });
}

void stray_servers::clone_disks(const fault& f) {
  cluster& c = context_.cluster;
  // Clones need equal configurations: a clone does not recognise an address of the original cluster
  // that it only learns from another clone.
  for (std::size_t i = 0; i < c.replicas(); ++i)
    if (!context_.has_durable_members(i)) return;
  std::vector<actors::member> list;
  for (const actors::member& m : c.members())
    list.push_back({m.name, context_.new_address()});
  // Some lists leave out the last member, which was not cloned.
  if (is_first_variant(f)) list.pop_back();
  for (std::size_t i = 0; i < list.size(); ++i) {
    actors::replica_setup setup = c.setup_for(list[i]);
    setup.members = list;
    clones_.push_back(
        std::make_unique<extra_server>(context_, setup, c.disk_of(i).copy_of_media()));
    clones_.back()->start_or_report();
  }
  const auto has_led = std::make_shared<bool>(false);
  context_.announce(
      f, {{}, "clones of the disks start at other addresses"}, [has_led] { return *has_led; });
  context_.world.at(f.start + f.duration, process_id{}, [this, has_led] {
    *has_led = clones_[0]->is_running() && !clones_[0]->view().raft.leader.is_none();
    check_clones();
    clones_.clear();
  });
}

void stray_servers::check_clones() {
  for (const auto& clone : clones_) {
    if (!clone->is_running()) continue;
    std::set<std::string> hosts = clone->hosts_dialled();
    // The members that clients are told of.
    for (const actors::known_member& m : clone->view().members)
      if (const auto at = net::parse_address(m.address); at.ok()) hosts.insert(at->host);
    hosts.erase(operator_name);
    if (hosts.empty()) continue;
    context_.report(
        "copies stay apart",
        absl::Substitute(
            "the clone of $0 dials $1, or sends clients there",
            clone->setup().name,
            *hosts.begin()));
  }
}

}  // namespace atomix::sim
