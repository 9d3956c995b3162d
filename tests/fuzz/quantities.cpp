// SPDX-License-Identifier: Apache-2.0
// Numbers, durations and sizes, as users write them.
#include "actors/config/quantities.hpp"

#include "tests/fuzz/target.hpp"

namespace {

using namespace atomix;

// A double holds every whole number up to here, and no user means more.
constexpr std::uint64_t exact_max = std::uint64_t{1} << 53U;

void check_duration(const absl::StatusOr<std::chrono::milliseconds>& duration) {
  if (!duration.ok()) return;
  ATOMIX_CHECK(duration->count() >= 0, "no duration is negative");
  if (static_cast<std::uint64_t>(duration->count()) > exact_max) return;
  const auto again = parse_duration(format_duration(*duration));
  ATOMIX_CHECK(again.ok() && *again == *duration, "a duration that is printed can be read");
}

void check_size(const absl::StatusOr<std::uint64_t>& size) {
  if (!size.ok() || *size > exact_max) return;
  const auto again = parse_size(size_text(*size));
  ATOMIX_CHECK(again.ok() && *again == *size, "a size that is printed can be read");
}

}  // namespace

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text = atomix::fuzz::text_of(data, size);
  if (const auto number = parse_integer(text); number.ok() && *number >= 0 && text[0] != '-') {
    const auto count = parse_count(text);
    ATOMIX_CHECK(
        text.starts_with('+') || (count.ok() && *count == static_cast<std::uint64_t>(*number)),
        "a number that is not negative is a count, too");
  }
  check_duration(parse_duration(text));
  check_duration(parse_seconds(text));
  check_size(parse_size(text));
  (void)split_list(text);
  return 0;
}
