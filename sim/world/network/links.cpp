// SPDX-License-Identifier: Apache-2.0
#include "sim/world/network/links.hpp"

#include "sim/world/engine/random_delay.hpp"

namespace atomix::sim {

using std::string_view_literals::operator""sv;

bool is_wildcard(const net::address& at) {
  return at.host == "0.0.0.0"sv || at.host == "::"sv;
}

bool is_loopback(const net::address& at) {
  return at.host.starts_with("127.") || at.host == "::1"sv || at.host == "localhost"sv;
}

host_id links::add_host(const std::string& name) {
  const host_id added = up_.size();
  by_name_[name] = added;
  names_.push_back(name);
  apart_.push_back(false);
  up_.push_back(1);
  directions_.emplace_back();
  for (auto& row : directions_) {
    while (row.size() < up_.size()) {
      row.emplace_back();
      row.back().key = rng_.next();
    }
  }
  return added;
}

host_id links::find(const std::string& name) const {
  const auto found = by_name_.find(name);
  return found == by_name_.end() ? up_.size() : found->second;
}

absl::Status links::check_local(host_id host, const net::address& local) const {
  if (!apart_[host] || is_wildcard(local) || is_loopback(local) || local.host == names_[host])
    return absl::OkStatus();
  return absl::InvalidArgumentError(
      local.to_string() + " is no address of " + names_[host] + ": use context::self().address");
}

void links::set_quality(host_id from, host_id to, const link_quality& quality) {
  direction(from, to).special = true;
  direction(from, to).quality = quality;
}

void links::reset_quality(host_id from, host_id to) {
  direction(from, to).special = false;
}

const link_quality& links::quality(host_id from, host_id to) const {
  const direction_state& one = directions_[from][to];
  return one.special ? one.quality : normal_;
}

bool links::passes(host_id from, host_id to) const {
  return directions_[from][to].blocks == 0 && up_[from] != 0 && up_[to] != 0;
}

prng links::noise(host_id from, host_id to) {
  direction_state& one = direction(from, to);
  prng mixer{one.key + ++one.count * 0x9e3779b97f4a7c15ULL};
  return mixer.fork();
}

sim_duration links::delay(host_id from, host_id to, prng& noise) const {
  constexpr sim_duration calm_delay = 1 * millisecond;
  const direction_state& one = directions_[from][to];
  if (calm_ && !one.special) return calm_delay;
  const link_quality& q = quality(from, to);
  return q.base + draw_exponential(noise, q.tail);
}

}  // namespace atomix::sim
