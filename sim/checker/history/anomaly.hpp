// SPDX-License-Identifier: Apache-2.0
/// \file The result of a check that looks for anomalies, and not for an order of all calls.
#pragma once

#include "sim/checker/history/verdict.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

namespace atomix::checker {

/// An operation that an anomaly names.
struct named_call {
  std::size_t number = 0;     ///< in the history
  std::string label = {};     ///< what the sentences call it, such as "T1"
  std::string edge = {};      ///< in a cycle: its dependency to the next call, such as "rw"
  std::string sentence = {};  ///< explains `edge`
};

/// One example of a kind of anomaly.
struct anomaly {
  std::string name;                    ///< the usual one, such as "G-single"
  std::vector<std::string> sentences;  ///< the first one stands alone
  std::vector<named_call> calls;       ///< the first one is to blame; a cycle is in its order
  std::size_t count = 1;               ///< of this kind; cycles are not counted
  bool is_cycle = false;               ///< the last call leads to the first
};

struct anomaly_report {
  verdict answer = verdict::valid;
  std::size_t operations = 0;
  std::vector<anomaly> anomalies = {};
  /// For transactions: the strongest levels of isolation that are proved to hold.
  std::optional<std::vector<std::string>> strongest = {};
  /// Remarks for the reader. If the answer is unknown, the first note says why.
  std::vector<std::string> notes = {};

  /// Counts an anomaly, and makes the history invalid. `describe` returns the anomaly, and is
  /// called only for the first one of its name.
  template <class Describe>
  void add(const char* name, const Describe& describe) {
    answer = verdict::invalid;
    for (anomaly& known : anomalies)
      if (known.name == name) return static_cast<void>(++known.count);
    anomalies.emplace_back(describe()).name = name;
  }
  /// Makes the answer unknown, unless an anomaly was found.
  void doubt(std::string why) {
    if (answer == verdict::valid) answer = verdict::unknown;
    notes.insert(notes.begin(), std::move(why));
  }
};

}  // namespace atomix::checker
