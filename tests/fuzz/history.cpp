// SPDX-License-Identifier: Apache-2.0
// A file for `atomix check`, read as what it looks like and as everything that it might be, and
// checked for anomalies.
#include "sim/checker/formats/read_history.hpp"
#include "sim/checker/workload.hpp"

#include "tests/fuzz/target.hpp"

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace atomix::checker;
  const std::string_view text = atomix::fuzz::text_of(data, size);
  for (const history_format format :
       {history_format::detect,
        history_format::edn,
        history_format::json,
        history_format::flat,
        history_format::console_log}) {
    for (const bool independent : {false, true}) {
      const auto found = read_history(text, "history", {format, independent, {}});
      if (!found.ok()) continue;
      for (const operation& each : found->operations) {
        ATOMIX_CHECK(each.call < each.ret, "no call returns before it begins");
        (void)describe(each);
      }
    }
  }
  for (const std::string& model : workload::names()) {
    text_stream stream{text};
    const auto report = workload::make(model)->check(stream, "history", {});
    ATOMIX_CHECK(
        !report.ok() || report->anomalies.empty() == (report->answer != verdict::invalid),
        "an invalid history has an anomaly");
  }
  return 0;
}
