// SPDX-License-Identifier: Apache-2.0
#include "net/udp_names.hpp"

#include <utility>

namespace atomix::net {
namespace {

constexpr std::chrono::seconds answer_lifetime{10};
constexpr std::chrono::seconds pause_after_failed_lookup{1};
constexpr std::chrono::minutes unused_name_lifetime{10};
constexpr std::size_t bytes_per_lookup_max = 1U << 20U;

}  // namespace

const udp_names::addresses* udp_names::find(const std::string& name) {
  const clock::time_point now = clock::now();
  if (!entries_.contains(name)) forget_unused(now);
  entry& one = entries_[name];
  if (one.lookup == nullptr && now >= one.due) {
    one.lookup = std::make_unique<tcp_lookup>(
        name, loop_, [&one](const found_addresses& found) { on_answer(one, found); });
  }
  return one.known.empty() ? nullptr : &one.known;
}

void udp_names::await(const std::string& name, std::size_t bytes, sender send) {
  entry& one = entries_.at(name);
  if (one.lookup == nullptr || one.waiting_bytes > bytes_per_lookup_max) return;
  one.waiting_bytes += bytes + sizeof send;
  one.waiting.push_back(std::move(send));
}

void udp_names::forget_unused(clock::time_point now) {
  std::erase_if(entries_, [now](const auto& each) {
    return each.second.lookup == nullptr && each.second.due + unused_name_lifetime < now;
  });
}

void udp_names::on_answer(entry& name, const found_addresses& found) {
  name.lookup.reset();
  name.due = clock::now() + (found.error ? pause_after_failed_lookup : answer_lifetime);
  if (!found.error) name.known = found.addresses;
  name.waiting_bytes = 0;
  for (const sender& send : std::exchange(name.waiting, {}))
    send(name.known);
}

}  // namespace atomix::net
