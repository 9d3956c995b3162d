// SPDX-License-Identifier: Apache-2.0
#include "resources/store/shared_waits.hpp"

#include "resources/store/conversions.hpp"
#include "resources/store/requests.hpp"

namespace atomix::resources::store {
namespace {

shared_step step_to(
    change_cursor cursor, std::vector<proto::Event> events, store_revision present) {
  watch_step step{std::make_shared<const watch_place>(std::move(cursor)), {}, present};
  for (proto::Event& each : events) {
    if (step.revisions.empty() || step.revisions.back().back().revision != each.kv().mod_revision())
      step.revisions.emplace_back();
    step.revisions.back().push_back(take_event(each));
  }
  return std::make_shared<const watch_step>(std::move(step));
}

// A step takes all slices of a large revision, because each step copies the events of its cursor.
void read_step(
    const remote& from,
    const std::shared_ptr<change_cursor>& cursor,
    const receiver<shared_step>& done) {
  const auto receive = [from, cursor, done](absl::StatusOr<proto::Changed> answer) {
    if (const absl::Status error = error_in(answer); !error.ok()) return done(error);
    const store_revision before = cursor->through();
    cursor->wait_from_now_on();
    std::vector<proto::Event> events = cursor->advance(*answer);
    if (events.empty() && cursor->through() == before && cursor->next().position() != 0)
      return read_step(from, cursor, done);
    done(step_to(std::move(*cursor), std::move(events), answer->revision()));
  };
  const bool waits = cursor->next().waits();
  from.query<proto::Changed>(
      cursor->next(), waits ? consistency::sequential : consistency::atomic, receive);
}

}  // namespace

absl::Status error_in(const absl::StatusOr<proto::Changed>& answer) {
  return answer.ok() && answer->compacted() != 0 ? compacted_at(answer->compacted())
                                                 : answer.status();
}

void shared_waits::ask(
    const remote& from, const std::shared_ptr<const watch_place>& at, receiver<shared_step> done) {
  if (!at->cursor.next().waits())
    return read_step(from, std::make_shared<change_cursor>(at->cursor), done);
  {
    const std::lock_guard lock{mutex_};
    receivers& all = waiting_[at->encoded_query];
    all.push_back(std::move(done));
    if (all.size() > 1) return;
  }
  read_step(
      from,
      std::make_shared<change_cursor>(at->cursor),
      std::bind_front(&shared_waits::hand_out, shared_from_this(), at->encoded_query));
}

void shared_waits::hand_out(const std::string& query, const absl::StatusOr<shared_step>& step) {
  std::unique_lock lock{mutex_};
  const receivers all = std::move(waiting_.extract(query).mapped());
  lock.unlock();
  for (const receiver<shared_step>& each : all)
    each(step);
}

}  // namespace atomix::resources::store
