// SPDX-License-Identifier: Apache-2.0
#include "sim/service/cluster/score_machines.hpp"

#include "resources/counter/counter.pb.h"
#include "resources/state/large_map.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace atomix::sim::score_releases {

using resources::commit_context;
using resources::op_list;
using resources::query_context;
namespace messages = resources::counter::proto;

namespace {

messages::Current score_reply(std::int64_t number) {
  messages::Current reply;
  reply.set_value(number);
  return reply;
}

struct score_0 {
  static constexpr std::string_view type_name = score_type;
  using commands = op_list<messages::Add>;
  using queries = op_list<messages::Get>;
  struct entry {
    std::int64_t times = 0;
    auto state() { return std::tie(times); }
  };

  void apply(commit_context& c, const messages::Add& op) {
    ++entries[op.delta()].times;
    c.reply(score_reply(sum += op.delta()));
  }
  void query(query_context& c, const messages::Get& /*op*/) const { c.reply(score_reply(sum)); }
  auto state() { return std::tie(sum, entries); }

  std::int64_t sum = 0;
  resources::large_map<std::int64_t, entry> entries;
};

struct score_1 {
  static constexpr std::string_view type_name = score_type;
  static constexpr resources::type_version version = 1;
  using commands = op_list<messages::Add, messages::Set>;
  using queries = op_list<messages::Get, messages::Listen>;
  using added = op_list<resources::added_in<1, messages::Set, messages::Listen>>;
  struct entry {
    std::int64_t times = 0;
    index_t last;
    auto state() { return resources::fields(times, resources::since<1>(last)); }
  };

  void on_upgrade(commit_context& /*c*/) {
    for (const auto& [delta, each] : std::as_const(entries))
      additions += each.times;
  }
  void apply(commit_context& c, const messages::Add& op) {
    if (c.version() >= 1 && op.delta() < 0) return c.fail(absl::OutOfRangeError("It is negative."));
    entry& each = entries[op.delta()];
    ++each.times;
    each.last = c.index();
    ++additions;
    c.reply(score_reply(sum += op.delta()));
  }
  void apply(commit_context& c, const messages::Set& op) { c.reply(score_reply(sum = op.value())); }
  void query(query_context& c, const messages::Get& /*op*/) const { c.reply(score_reply(sum)); }
  void query(query_context& c, const messages::Listen& /*op*/) const {
    c.reply(score_reply(c.version() >= 1 ? additions : 0));
  }
  auto state() { return resources::fields(sum, entries, resources::since<1>(additions)); }

  std::int64_t sum = 0;
  resources::large_map<std::int64_t, entry> entries;
  std::int64_t additions = 0;
};

struct score_2 {
  static constexpr std::string_view type_name = score_type;
  static constexpr resources::type_version version = 2;
  using earlier = score_1;
  using commands = op_list<messages::Add, messages::Set, messages::CompareAndSet>;
  using queries = score_1::queries;

  void migrate(commit_context& /*c*/, const earlier& old) {
    figures = {{"sum", old.sum}, {"additions", old.additions}};
  }
  void apply(commit_context& c, const messages::Add& op) {
    ++figures["additions"];
    c.reply(score_reply(figures["sum"] += op.delta()));
  }
  void apply(commit_context& c, const messages::Set& op) {
    c.reply(score_reply(figures["sum"] = op.value()));
  }
  void apply(commit_context& c, const messages::CompareAndSet& op) {
    c.reply(score_reply(figures["sum"] = std::max(figures.at("sum"), op.update())));
  }
  void query(query_context& c, const messages::Get& /*op*/) const {
    c.reply(score_reply(figures.at("sum")));
  }
  void query(query_context& c, const messages::Listen& /*op*/) const {
    c.reply(score_reply(figures.at("additions")));
  }
  auto state() { return std::tie(figures); }

  std::map<std::string, std::int64_t> figures{{"sum", 0}, {"additions", 0}};
};

}  // namespace
}  // namespace atomix::sim::score_releases

namespace atomix::sim {

resources::machine_registry with_first_score(resources::machine_registry machines) {
  machines.add<score_releases::score_0>();
  return machines;
}

resources::machine_registry with_last_score(resources::machine_registry machines) {
  machines.add<score_releases::score_2>();
  return machines;
}

std::string score_operation(score_call call, std::int64_t number) {
  namespace messages = score_releases::messages;
  using commands = score_releases::score_2::commands;
  using queries = score_releases::score_2::queries;
  if (call == score_call::get) return resources::encode_op<queries>(messages::Get{});
  if (call == score_call::count) return resources::encode_op<queries>(messages::Listen{});
  if (call == score_call::add) {
    messages::Add add;
    add.set_delta(number);
    return resources::encode_op<commands>(add);
  }
  if (call == score_call::set) {
    messages::Set assignment;
    assignment.set_value(number);
    return resources::encode_op<commands>(assignment);
  }
  messages::CompareAndSet rise;
  rise.set_update(number);
  return resources::encode_op<commands>(rise);
}

}  // namespace atomix::sim
