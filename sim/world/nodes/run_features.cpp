// SPDX-License-Identifier: Apache-2.0
#include "sim/world/nodes/run_features.hpp"

#include "raft/base/crc32c.hpp"

#include <absl/strings/str_cat.h>

#include <bit>
#include <cstddef>
#include <string>

namespace atomix::sim {
namespace {

// Output may hold random words.
constexpr std::size_t features_max = 50'000;

template <class... Parts>
feature feature_of(const Parts&... parts) {
  return crc32c(absl::StrCat(parts...));
}

}  // namespace

void run_features::add(feature shown) {
  if (clock_.now() < end_ && notes_.features.size() < features_max)
    notes_.features.try_emplace(shown, run_point{clock_.now(), notes_.cost});
}

void run_features::count(feature shown) {
  constexpr std::uint32_t count_max = 16;
  if (notes_.features.size() == features_max) return;
  const std::uint32_t times = ++counts_[shown];
  if (times <= count_max && std::has_single_bit(times)) add(feature_of(shown, " times ", times));
}

void run_features::on_line(const user_node& node, std::string_view text) {
  if (clock_.now() >= end_) return;
  if (last_.node != &node) last_of_other_ = last_;
  last_ = {&node, feature_of(node.role, " prints ", std::string{text})};
  count(last_.line);
  if (last_of_other_.node != nullptr) count(feature_of(last_.line, " after ", last_of_other_.line));
}

void run_features::on_passed_assertion(const user_node& node, std::string_view claim) {
  add(feature_of(node.role, " passes ", std::string{claim}));
}

void run_features::on_edge(const user_node& node, std::uint32_t edge) {
  add(feature_of(node.role, " takes ", edge));
}

}  // namespace atomix::sim
