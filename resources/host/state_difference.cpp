// SPDX-License-Identifier: Apache-2.0
#include "resources/host/state_difference.hpp"

#include "resources/state/state_slice.hpp"

#include <absl/strings/escaping.h>
#include <absl/strings/str_cat.h>

#include <algorithm>
#include <vector>

namespace atomix::resources {
namespace {

std::string quoted_text(std::string_view text) {
  return absl::StrCat("\"", absl::CHexEscape(std::string(text)), "\"");
}

std::string shortened_text(const std::string& text) {
  constexpr std::size_t bytes_max = 80;
  return text.size() <= bytes_max ? text : absl::StrCat(text.substr(0, bytes_max), "...");
}

class values_as_text final : public state_walk {
 public:
  void number(std::uint64_t value) override {
    all_.push_back(std::to_string(static_cast<std::int64_t>(value)));
  }
  void bytes(std::string_view value) override { all_.push_back(quoted_text(value)); }
  [[nodiscard]] const std::vector<std::string>& all() const { return all_; }

 private:
  std::vector<std::string> all_;
};

std::string text_of_step(const state_step& step) {
  state_reader key{step.key};
  switch (step.to) {
    case state_step::kind::field:
      return absl::StrCat("field ", step.place + 1);
    case state_step::kind::element:
      return absl::StrCat("element ", step.place + 1);
    case state_step::kind::number_key:
      return absl::StrCat("key ", static_cast<std::int64_t>(key.number()));
    case state_step::kind::text_key:
      return "key " + shortened_text(quoted_text(key.bytes()));
    case state_step::kind::other_key:
      break;
  }
  return "an entry";
}

// A host shows the machine, its timers, and its listeners if it has any.
std::string text_of_position(const state_position& at) {
  if (!at.empty() && at[0].place == 2) return "the listeners";
  if (at.size() < 2) return at.empty() ? "field 1 of state()" : "the number of timers";
  std::string text = at[0].place == 0 ? text_of_step(at[1]) + " of state()" : "the timers";
  for (std::size_t i = 2; i < at.size(); ++i)
    absl::StrAppend(&text, ", ", text_of_step(at[i]));
  return text;
}

}  // namespace

std::string first_difference(const machine_host& one, const machine_host& other) {
  for (state_position at;;) {
    values_as_text ours;
    values_as_text theirs;
    state_slice our_slice{ours, at, 1};
    state_slice their_slice{theirs, at, 1};
    one.walk_slice(our_slice);
    other.walk_slice(their_slice);
    const auto [a, b] = std::ranges::mismatch(ours.all(), theirs.all());
    if (a != ours.all().end() || b != theirs.all().end()) {
      return absl::StrCat(
          one.state_shape().empty() ? "the hash of its state" : text_of_position(at),
          ": ",
          a == ours.all().end() ? "nothing" : shortened_text(*a),
          " against ",
          b == theirs.all().end() ? "nothing" : shortened_text(*b));
    }
    at = our_slice.next();
    if (at.empty()) return {};
  }
}

}  // namespace atomix::resources
