// SPDX-License-Identifier: Apache-2.0
#include "sim/service/counts/conditional_checks.hpp"

#include <algorithm>
#include <utility>

namespace atomix::sim {
namespace {

thread_local check_counts present_check_counts{};

#define ATOMIX_CHECK_TEXTS(name, description) \
  std::pair<const char*, const char*>{#name, description},
constexpr std::array check_texts{ATOMIX_CONDITIONAL_CHECKS(ATOMIX_CHECK_TEXTS)};
#undef ATOMIX_CHECK_TEXTS

}  // namespace

void count_checked(conditional which) {
  ++present_check_counts.at(static_cast<std::size_t>(which)).checked;
}

void count_exempt(conditional which) {
  ++present_check_counts.at(static_cast<std::size_t>(which)).exempt;
}

void count_case(conditional which, bool is_exempt) {
  if (is_exempt) return count_exempt(which);
  count_checked(which);
}

check_counts take_check_counts() {
  return std::exchange(present_check_counts, {});
}

std::string check_name(std::size_t index) {
  std::string name = check_texts.at(index).first;
  std::ranges::replace(name, '_', '-');
  return name;
}

const char* check_description(std::size_t index) {
  return check_texts.at(index).second;
}

}  // namespace atomix::sim
