// SPDX-License-Identifier: Apache-2.0
/// \file Predicts when a disk will be full, from its growth in the last six hours.
#pragma once

#include <deque>
#include <limits>

namespace atomix::server {

class disk_forecast {
 public:
  /// Notes a measurement, and returns the seconds that are left; infinity if the disk is not
  /// filling.
  [[nodiscard]] double seconds_left(double now_s, double free_bytes) {
    constexpr double spacing_s = 10;
    constexpr double window_s = 6 * 3600;
    if (samples_.empty() || now_s - samples_.back().time_s >= spacing_s)
      samples_.push_back({now_s, free_bytes});
    while (samples_.size() > 2 && now_s - samples_.front().time_s > window_s)
      samples_.pop_front();
    const double change = bytes_per_second();
    return change < 0 ? free_bytes / -change : std::numeric_limits<double>::infinity();
  }

 private:
  // Returns the slope by least squares, because the log keeps growing and being truncated.
  [[nodiscard]] double bytes_per_second() const {
    double mean_s = 0;
    for (const sample& s : samples_)
      mean_s += s.time_s / static_cast<double>(samples_.size());
    double covariance = 0;
    double variance = 0;
    for (const sample& s : samples_) {
      covariance += (s.time_s - mean_s) * (s.free_bytes - samples_.front().free_bytes);
      variance += (s.time_s - mean_s) * (s.time_s - mean_s);
    }
    return variance > 0 ? covariance / variance : 0;
  }

  struct sample {
    double time_s = 0;
    double free_bytes = 0;
  };
  std::deque<sample> samples_;
};

}  // namespace atomix::server
