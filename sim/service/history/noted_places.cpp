// SPDX-License-Identifier: Apache-2.0
// What the models of users' calls learn from the committed log.
#include "sim/service/history/log_order_check.hpp"

namespace atomix::sim {

void note_places(
    const call_places& places,
    const std::vector<committed_entry>& log,
    bool with_commands,
    client_history& book) {
  for (const std::size_t call : places.substituted)
    book.note_substituted(call);
  for (std::size_t i = 0; with_commands && i < places.calls.size(); ++i)
    if (!book.calls()[i].is_query && !places.calls[i].is_none()) book.note_applied(i);
  for (std::size_t i = 0; i < book.sessions().size(); ++i) {
    const auto ended = places.ended.find(book.sessions()[i].id);
    if (ended != places.ended.end()) book.note_end(i, entry_at(log, ended->second).at);
  }
}

}  // namespace atomix::sim
