// SPDX-License-Identifier: Apache-2.0
/// \file Placeholders that a machine gets for the numbers that histories do not record: log indices
/// ("places") and session ids.
///
/// A machine returns such numbers as versions, tokens and epochs. A *stand-in* is a number that no
/// program uses by itself. The first result that shows it binds it to the number that the cluster
/// really used. Places grow in the order of the commands, so the recorded numbers must grow too.
/// Internal: installed only because other headers need it.
#pragma once

#include "actors/history/value.hpp"

#include "raft/base/ids.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace atomix::checker {

class stand_ins {
 public:
  /// Returns a stand-in for a log index above all earlier ones.
  [[nodiscard]] index_t next_place();
  [[nodiscard]] static session_id session(std::int64_t process);
  [[nodiscard]] static bool is_place(std::uint64_t number);
  [[nodiscard]] static bool is_session(std::uint64_t number);

  /// Binds the stand-in `own` to the recorded number `told`. Returns false if `told` is bound to
  /// another stand-in, or is out of order. Each number is assumed to be issued once. So a lock that
  /// passes on twice at one entry, whose second token may equal the next entry's index, is not
  /// supported.
  [[nodiscard]] bool equate(std::uint64_t own, std::uint64_t told);
  [[nodiscard]] std::optional<std::uint64_t> place_told_as(std::uint64_t told) const;
  /// A display name for a stand-in: its recorded number, "?", or the process that owns the session.
  [[nodiscard]] std::string name(std::uint64_t own) const;
  /// Forgets a session that has ended, so that its process may open another one.
  void forget(session_id session) { sessions_.erase(session.value()); }

  /// Drops the bindings that no longer matter. `live` are the places that the machine still holds,
  /// sorted.
  void keep(const std::vector<std::uint64_t>& live);
  /// Describes the bindings relative to the places that the machine holds. Equal texts mean equal
  /// bindings.
  [[nodiscard]] std::string text(const std::vector<std::uint64_t>& live) const;

 private:
  using told_by_own = std::map<std::uint64_t, std::uint64_t>;

  std::uint64_t places_given_ = 0;
  told_by_own places_;
  told_by_own sessions_;
};

/// Whether the recorded result `told` matches the machine's result `own`. Adds new bindings to
/// `known`. Recorded maps may leave out keys, and decimal strings may be recorded as numbers.
[[nodiscard]] bool shows(const value& told, const value& own, stand_ins& known);
/// For people: the machine's own result, with places and sessions by their names.
[[nodiscard]] value with_names(const value& own, const stand_ins& known);

}  // namespace atomix::checker
