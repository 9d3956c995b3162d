// SPDX-License-Identifier: Apache-2.0
// The checks of a rule that need no state. Clients link them too.
#include "resources/access/machine.hpp"
#include "resources/handle/missing_feature.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <algorithm>

namespace atomix::resources::access {

absl::Status check_form(const proto::Set& op) {
  constexpr std::size_t text_bytes_max = 1024;
  const proto::Rule& rule = rule_in(op);
  if (sets_exact_rule(op) && rule.prefix().empty())
    return absl::InvalidArgumentError("An exact rule needs the name of a resource.");
  if (!rule.principal().empty() && rule.level() <= static_cast<std::uint32_t>(access_level::own)
      && std::max(rule.principal().size(), rule.prefix().size()) <= text_bytes_max)
    return absl::OkStatus();
  return absl::InvalidArgumentError(
      absl::Substitute(
          "A rule needs a name and a level. Name and prefix have at most $0 bytes.",
          text_bytes_max));
}

absl::Status exact_rules_are_off() {
  return absl::InvalidArgumentError(
      absl::StrCat(
          missing_feature_words,
          "version 3 of $access' yet, which a rule for exactly one name needs: run atomix upgrade "
          "finish. For all names that begin with it, add --prefix (in C++: is_prefix)"));
}

}  // namespace atomix::resources::access
