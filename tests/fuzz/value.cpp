// SPDX-License-Identifier: Apache-2.0
// One value in EDN, as in histories and in the options of commands.
#include "actors/history/value.hpp"

#include "sim/checker/formats/edn.hpp"

#include "tests/fuzz/target.hpp"

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace atomix;
  const auto value = checker::parse_value(fuzz::text_of(data, size));
  if (!value.ok()) return 0;
  const auto again = checker::parse_value(checker::to_text(*value));
  ATOMIX_CHECK(again.ok() && *again == *value, "a value that is printed can be read");
  return 0;
}
