// SPDX-License-Identifier: Apache-2.0
#include "sim/service/invariants/equal_states.hpp"

#include "actors/base/escaped_text.hpp"

#include "resources/host/state_difference.hpp"
#include "resources/machine/state_hash.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <optional>

namespace atomix::sim {
namespace {

constexpr std::size_t copy_bytes_max = 256U << 10U;
constexpr std::size_t all_copies_bytes_max = 32U << 20U;

std::string snapshot_words(const equal_states::witness& who) {
  if (who.snapshot.is_none()) return who.name + " had loaded no snapshot";
  return absl::StrCat(who.name, " had loaded the snapshot of index ", who.snapshot.value());
}

}  // namespace

std::string equal_states::compare(
    witness who, const actors::applied_state& now, const resource_list& all) {
  const auto [known, is_first] = states_.emplace(now.index, now);
  if (is_first) {
    if (std::exchange(last_hash_, now.resources) != now.resources || last_shares_ == nullptr)
      keep_copies(all);
    first_reports_.emplace(now.index, first_report{std::move(who), last_shares_});
    return {};
  }
  const actors::applied_state& then = known->second;
  if (then.hash == now.hash) return {};
  first_report first = first_reports_.at(now.index);
  if (first.by.name == who.name) first.by.name = "an earlier process of " + who.name;
  const std::string& other = first.by.name;
  std::string what = "the replies or events of its sessions differ from those on " + other;
  if (now.sessions != then.sessions) {
    what = absl::StrCat("it has ", now.sessions, " sessions, and ", other, " has ", then.sessions);
  } else if (now.resources != then.resources) {
    what = differing_resource(all, *first.shares, other);
  }
  return absl::Substitute(
      "after index $0 $1; $2, and $3",
      now.index.value(),
      what,
      snapshot_words(who),
      snapshot_words(first.by));
}

void equal_states::keep_copies(const resource_list& all) {
  hash_shares shares;
  shares.reserve(all.size());
  for (const actors::applied_resource& r : all) {
    shares.emplace_back(r.number, r.hash_share);
    if (last_shares_ == nullptr || !std::ranges::binary_search(*last_shares_, shares.back()))
      keep_copy(r);
  }
  last_shares_ = std::make_shared<const hash_shares>(std::move(shares));
}

void equal_states::keep_copy(const actors::applied_resource& r) {
  if (not_copied_.contains(r.number) || copies_.contains(r.hash_share)) return;
  std::optional<std::string> saved = r.host->save();
  if (!saved || saved->size() > copy_bytes_max) {
    not_copied_.insert(r.number);
    return;
  }
  copied_bytes_ += saved->size();
  copied_.push_back(r.hash_share);
  copies_.emplace(r.hash_share, *std::move(saved));
  for (; copied_bytes_ > all_copies_bytes_max; copied_.pop_front())
    copied_bytes_ -= copies_.extract(copied_.front()).mapped().size();
}

// Tries all programs and versions; the hash shows which one saved the copy.
std::unique_ptr<resources::machine_host> equal_states::load_copy(
    const actors::applied_resource& like, std::uint64_t share) const {
  const auto copy = copies_.find(share);
  if (copy == copies_.end()) return nullptr;
  for (const resources::machine_registry* const program : programs_) {
    for (resources::type_version version = 0;; ++version) {
      auto host = program->make(like.host->type_name(), version);
      if (host == nullptr || host->own_version() < version) break;
      const bool is_loaded = host->load(copy->second);
      if (is_loaded && resources::share_of_hash(like.number, host->state_hash()) == share)
        return host;
    }
  }
  return nullptr;
}

std::string equal_states::differing_field(
    const actors::applied_resource& own, std::uint64_t other_share) const {
  const auto other = load_copy(own, other_share);
  if (other == nullptr) return "a field that is not known (there is no copy of the other state)";
  if (own.host->state_shape() == other->state_shape())
    return resources::first_difference(*own.host, *other);
  return absl::Substitute(
      "the list of its fields: $0 against $1 (an added field needs since<N>())",
      own.host->state_shape(),
      other->state_shape());
}

std::string equal_states::differing_resource(
    const resource_list& all, const hash_shares& others, const std::string& other) const {
  const std::map<std::uint64_t, std::uint64_t> shares{others.begin(), others.end()};
  for (const actors::applied_resource& own : all) {
    const std::string resource = "resource '" + actors::escaped(own.name) + "'";
    const auto theirs = shares.find(own.number);
    if (theirs == shares.end())
      return absl::StrCat("it has ", resource, ", which ", other, " lacks");
    if (theirs->second == own.hash_share) continue;
    return absl::StrCat(
        resource, " differs from that on ", other, " in ", differing_field(own, theirs->second));
  }
  return "it lacks a resource that " + other + " has";
}

}  // namespace atomix::sim
