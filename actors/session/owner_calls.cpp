// SPDX-License-Identifier: Apache-2.0
#include "actors/session/owner_calls.hpp"

#include "actors/base/parse.hpp"
#include "actors/session/state_notifier.hpp"

#include "resources/session.pb.h"

namespace atomix::actors {
namespace {

future<std::vector<resource_name>> query_catalog(
    invoker& session, const std::string& name, const log::CatalogPart& part = {}) {
  const promise<std::vector<resource_name>> p{session.callbacks()};
  session.query(
      {name, ""}, part.SerializeAsString(), consistency::atomic, [p](absl::StatusOr<outcome> r) {
        if (!r.ok()) return p.set(r.status());
        const auto catalog = parse<log::Catalog>(r->result);
        if (!catalog)
          return p.set(absl::InternalError("the server's list of resources is malformed"));
        std::vector<resource_name> names;
        for (const auto& entry : catalog->resources())
          names.push_back({entry.name(), entry.type()});
        p.set(std::move(names));
      });
  return p.get_future();
}

}  // namespace

session_state wait_for_session(invoker& session, std::chrono::milliseconds timeout) {
  const promise<session_state> settled;
  const auto listener = session.watch_state([settled](session_state now) {
    if (now == session_state::connected || now == session_state::closed) settled.set(now);
  });
  const auto result = settled.get_future().get_for(timeout);
  session.forget(listener);
  return result && result->ok() ? **result : session_state::connecting;
}

listener_id notify_of_states(const std::shared_ptr<invoker>& session, state_listener listener) {
  const auto notifier = std::make_shared<state_notifier>(
      session->notices(), resources::kept_off_loop(session->notices(), std::move(listener)));
  const listener_id id =
      session->watch_state([notifier, weak = std::weak_ptr{session}](session_state now) {
        notifier->add(now);
        const bool is_alive = now == session_state::connected || now == session_state::suspended;
        if (const auto by = is_alive ? weak.lock() : nullptr)
          notifier->expect_expiry(by->deadline());
      });
  notifier->notify_here();
  return id;
}

future<std::vector<resource_name>> resources_after(
    invoker& session, const std::string& after, std::size_t count, const std::string& prefix) {
  log::CatalogPart part;
  part.set_prefix(prefix);
  part.set_after(after);
  part.set_limit(count);
  return query_catalog(session, "", part);
}

future<bool> resource_exists(invoker& session, const std::string& name) {
  return transform<bool>(
      query_catalog(session, name),
      [](const absl::StatusOr<std::vector<resource_name>>& found) -> absl::StatusOr<bool> {
        if (!found.ok()) return found.status();
        return !found->empty();
      });
}

future<std::vector<labelled_session>> labels_at(
    invoker& session, const std::string& name, const std::vector<session_id>& sessions) {
  const promise<std::vector<labelled_session>> p{session.callbacks()};
  log::CatalogPart part;
  part.set_with_holders(true);
  part.set_limit(1);  // an empty name must not list all resources
  for (const session_id each : sessions)
    part.add_sessions(each.value());
  const auto done = [p](absl::StatusOr<outcome> r) {
    if (!r.ok()) return p.set(r.status());
    const auto catalog = parse<log::Catalog>(r->result);
    if (!catalog) return p.set(absl::InternalError("the server's list of holders is malformed"));
    std::vector<labelled_session> found;
    for (const auto& holder : catalog->holders())
      found.push_back({session_id{holder.session()}, holder.member(), holder.label()});
    p.set(std::move(found));
  };
  session.query({name, ""}, part.SerializeAsString(), consistency::sequential, done);
  return p.get_future();
}

}  // namespace atomix::actors
