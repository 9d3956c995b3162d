// SPDX-License-Identifier: Apache-2.0
/// \file Metrics in the text format of Prometheus.
#pragma once

#include "actors/base/member_status.hpp"

#include <string>
#include <string_view>

namespace atomix::server::http {

/// Returns `name="value"`, escaped.
[[nodiscard]] std::string label(const char* name, const std::string& value);

class exposition {
 public:
  static constexpr std::string_view content_type = "text/plain; version=0.0.4; charset=utf-8";

  /// Begins a metric. One that ends in _total is a counter, unless it has a `type`.
  exposition& metric(const std::string& name, const char* help, const char* type = nullptr);
  /// Adds a series to the metric.
  template <class Number>
  void is(Number value, const std::string& labels = {}, const char* suffix = "") {
    add_series(static_cast<double>(value), labels, suffix);
  }
  void latencies(const char* name, const char* help, const latency_histogram& h);
  /// Adds metrics for the memory, CPU time and open files of this process.
  void add_process();

  [[nodiscard]] const std::string& text() const { return text_; }

 private:
  void add_series(double value, const std::string& labels, const char* suffix);

  std::string name_;
  std::string text_;
};

}  // namespace atomix::server::http
