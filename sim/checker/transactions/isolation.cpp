// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/transactions/isolation.hpp"

#include "sim/checker/history/brief.hpp"
#include "sim/checker/history/cat.hpp"

#include <absl/strings/ascii.h>
#include <absl/strings/str_replace.h>

namespace atomix::checker {
namespace {

std::string with_dashes(std::string_view name) {
  return absl::StrReplaceAll(absl::AsciiStrToLower(std::string{name}), {{" ", "-"}, {"_", "-"}});
}

}  // namespace

std::string isolation::name() const {
  if (*this == isolation{}) return "strict-serializable";
  constexpr std::array orders{"", "strong-session-", "strong-"};
  constexpr std::array families{
      "read-uncommitted", "read-committed", "snapshot-isolation", "serializable"};
  return cat(
      orders.at(static_cast<std::size_t>(order)), families.at(static_cast<std::size_t>(family)));
}

bool is_repeatable_read(std::string_view name) {
  return with_dashes(name) == "repeatable-read";
}

absl::StatusOr<isolation> parse_isolation(std::string_view name) {
  const std::string wanted = is_repeatable_read(name) ? "serializable" : with_dashes(name);
  if (wanted.empty() || wanted == "strong-serializable") return isolation{};
  std::string all;
  for (const isolation& level : isolation_levels) {
    if (level.name() == wanted) return level;
    append(all, all.empty() ? "" : ", ", level.name());
  }
  return absl::InvalidArgumentError(
      cat("there is no isolation level '", brief_text(name), "', use one of ", all));
}

}  // namespace atomix::checker
