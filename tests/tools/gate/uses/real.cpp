// SPDX-License-Identifier: Apache-2.0
// Uses of the public templates, concepts and macros of atomix::server. See ../README.md.
#include <caf/event_based_actor.hpp>

#include <asio/io_context.hpp>
#include <atomix/access.hpp>
#include <atomix/asio.hpp>
#include <atomix/caf.hpp>
#include <atomix/callback_scope.hpp>
#include <atomix/client.hpp>
#include <atomix/codec.hpp>
#include <atomix/context.hpp>
#include <atomix/counter.hpp>
#include <atomix/future.hpp>
#include <atomix/group.hpp>
#include <atomix/handle.hpp>
#include <atomix/leadership.hpp>
#include <atomix/listeners.hpp>
#include <atomix/lock.hpp>
#include <atomix/machine_registry.hpp>
#include <atomix/replica.hpp>
#include <atomix/reply.hpp>
#include <atomix/resources/machine/temporary.hpp>
#include <atomix/set.hpp>
#include <atomix/store.hpp>
#include <atomix/tasks.hpp>
#include <atomix/version.hpp>

#include "tests/tools/gate/uses/forms.hpp"

static_assert(
    ATOMIX_VERSION_AT_LEAST(ATOMIX_VERSION_MAJOR, ATOMIX_VERSION_MINOR, ATOMIX_VERSION_PATCH));

namespace atomix::by_hand {

using samples::shelf;
using std::string;
using std::chrono::nanoseconds;
using std::chrono::seconds;
using reply = absl::StatusOr<outcome>;

void use_handles(
    const client& c, const replica& r, const access_control& access, const group& team) {
  USE((c.client::get<counter>("name")), counter);
  USE((c.client::create<counter>("name")), absl::StatusOr<counter>);
  USE((r.replica::get<counter>("name")), counter);
  USE((r.replica::create<counter>("name")), absl::StatusOr<counter>);
  USE((access.access_control::allow(an<access_rule>())), future<bool>);
  USE((team.group::join()), future<group_member>);
  USE((team.group::join(an<group_membership>())), future<group_member>);
  USE((team.group::join_with_handler(an<group_membership>(), an<group::async_handler>())),
      future<group_member>);
  USE((team.handle::within(seconds{1}, an<future<int>>())), future<int>);
  USE((atomix::fenced(an<counter>(), atomix::grant_fence(an<const lock_hold&>()))), counter);
  USE((atomix::codec<int>::encode(1)), string);
  an<callback_scope&>().callback_scope::bind([](int) {})(1);
}

void use_leaders() {
  (void)atomix::leader_function<index_t>([](auto&&...) {});
  (void)atomix::leader_function<index_t>([](auto&&...) { return an<future<void>>(); });
}

void use_tasks(const tasks<int>& list, assigned_task<int>& assigned) {
  using blocking = absl::Status (*)(const assigned_task<int>&);
  using deferred = future<void> (*)(const assigned_task<int>&);
  static_assert(atomix::returns_status<blocking, int> && atomix::returns_future<deferred, int>);
  static_assert(std::is_same_v<atomix::result_of_work<blocking, int>, absl::Status>);
  USE((list.tasks::work(an<blocking>())), task_worker);
  USE((list.tasks::work(an<blocking>(), an<worker_options>())), task_worker);
  USE((list.tasks::work(an<deferred>())), task_worker);
  USE((list.tasks::work(an<deferred>(), an<worker_options>())), task_worker);
  (void)assigned.assigned_task::get<0>();
  (void)std::as_const(assigned).assigned_task::get<0>();
  (void)atomix::task_key("key");
}

void use_conditions(const stored_key::part<store_condition::field::version>& of_key) {
  USE((of_key.part::operator==(1)), store_condition);
  USE((of_key.part::operator!=(1)), store_condition);
  USE((of_key.part::operator<(1)), store_condition);
  USE((of_key.part::operator>(1)), store_condition);
}

void use_futures(const future<int>& number) {
  using result = atomix::result_t<int>;
  number.future::then([owned = std::unique_ptr<int>{}](const result&) {});
  USE((atomix::ready_future<int>(1)), future<int>);
  USE((atomix::transform<bool>(number, an<absl::StatusOr<bool> (*)(const result&)>())),
      future<bool>);
  USE((atomix::chain<bool>(number, an<future<bool> (*)(const result&)>())), future<bool>);
  resources::when_ready(number, [](const result&) {});
  USE((resources::withdrawal_of(number)), std::function<void()>);
  (void)resources::callable_off_loop(nullptr, [text = string{}](int) {});
}

void use_context(context& c) {
  static_assert(std::is_same_v<atomix::future_of_task<absl::StatusOr<int>>, future<int>>);
  USE((c.context::get<counter>("name")), counter);
  USE((c.context::after(seconds{1})), future<void>);
  USE((c.context::sleep(seconds{1})), task<>);
  USE((c.context::within(nanoseconds{1}, an<future<int>>())), future<int>);
  USE((c.context::within(seconds{1}, an<future<int>>())), future<int>);
  USE((c.context::within(seconds{1}, an<task<>>())), future<void>);
  USE((c.context::spawn(an<task<absl::Status>>())), future<void>);
  USE((c.context::until(std::stop_token{}, an<task<>>())), future<void>);
  USE((c.context::call_after(seconds{1}, an<void (*)()>())), callback_handle);
  USE((c.context::call_every(seconds{1}, an<void (*)()>())), callback_handle);
}

void use_asio(const asio::io_context::executor_type& executor) {
  USE((atomix::posting_to(executor)), std::function<void(std::function<void()>)>);
  USE((atomix::spawn_until(std::stop_token{}, executor, an<asio::awaitable<void>>())),
      future<void>);
  (void)atomix::async_wait(an<future<int>>());
  atomix::async_wait(an<future<int>>(), [](const absl::StatusOr<int>&) {});
}

void use_caf(caf::actor_system& system, caf::event_based_actor* self) {
  const atomix::resource_actor<counter> actor = atomix::spawn_resource(system, an<counter>());
  (void)atomix::request(self, actor, [](const counter& count) { return count.get(); });
  atomix::as_events(self->address())(1);
  USE((atomix::as_questions(self->address())(1)), future<string>);
}

struct own_handle : handle {
  void use_protected_members() const;
};

void own_handle::use_protected_members() const {
  const auto decode = an<absl::StatusOr<int> (*)(const reply&)>();
  USE((handle::command<int>("operation", decode)), future<int>);
  USE((handle::command<shelf>(samples::put{}, decode)), future<int>);
  USE((handle::query<int>("operation", {}, decode)), future<int>);
  USE((handle::query<shelf>(samples::get{}, {}, decode)), future<int>);
  handle::send_command("operation", resources::ignore_reply);
  USE((handle::asking(*this, consistency::atomic)), own_handle);
  USE((handle::made_temporary(*this)), own_handle);
}

void use_replies(const reply& got) {
  using samples::put;
  USE((resources::parse_reply<put>(got)), absl::StatusOr<put>);
  USE((resources::yes_or_no<samples::message<0>>(got)), absl::StatusOr<bool>);
  USE((resources::yes_or_no_reply<samples::message<0>>(true)), samples::message<0>);
  USE((resources::reading<int, put>(an<int (*)(const put&)>())(got)), absl::StatusOr<int>);
  USE((resources::reading<put>(an<int (*)(const put&)>())(got)), absl::StatusOr<int>);
  USE((resources::reading(&put::value)(got)), absl::StatusOr<std::int64_t>);
}

void use_collections(const std::optional<string>& stored, absl::Status& status) {
  const auto decode = &resources::decode_one<int>;
  USE((resources::encode_optional(std::optional{1})), std::optional<string>);
  USE((resources::decode_optional<int>(stored)), absl::StatusOr<std::optional<int>>);
  USE((resources::decode_previous<int>(stored)), absl::StatusOr<std::optional<int>>);
  USE((resources::decode_part<int>(stored, status)), std::optional<int>);
  USE((resources::decode_pair<int, int>({})), absl::StatusOr<std::pair<int, int>>);
  USE((resources::decode_all<int>(std::vector<string>{}, decode)),
      absl::StatusOr<std::vector<int>>);
  USE((resources::after_command(absl::StatusOr<int>{1})), absl::StatusOr<int>);
  USE((resources::decoded<int>(an<future<string>>(), decode)), future<int>);
  USE((resources::all_decoded<int>(an<future<std::vector<string>>>(), decode)),
      future<std::vector<int>>);
  USE((resources::is_wanted({}, set_event<int>{}.kind)), bool);
  resources::element_listener<set_event, int>({}, {})(set_event<string>{});
  (void)resources::option_view<string>("text");
  (void)resources::option_view<std::function<void()>>(use_leaders);
}

void use_operations(shelf& machine, resources::commit_context& c, resources::query_context& q) {
  using commands = shelf::commands;
  using samples::put;
  USE((resources::encode_op<commands>(put{})), string);
  USE((resources::decode_op(commands{}, "bytes", an<void (*)(const put&)>())), bool);
  USE((resources::decode_as<commands, put>("bytes")), std::optional<put>);
  USE((resources::is_one_of<commands>(commands{}, "bytes")), bool);
  USE((resources::undoes<commands>(commands{}, "bytes")), bool);
  USE((resources::is_temporary_call<resources::op_list<samples::message<0>>, samples::message<0>>(
          "bytes")),
      bool);
  USE((resources::status_returned_by(use_leaders)), absl::Status);
  USE((resources::apply_to_machine(machine, c, put{})), absl::Status);
  USE((resources::query_machine(machine, q, samples::get{})), absl::Status);
  USE((resources::version_with<shelf, commands>("bytes")), resources::type_version);
  USE((an<resources::machine_registry&>().machine_registry::add<shelf>()),
      resources::machine_registry&);
  static_assert(std::is_same_v<resources::queries_of<shelf>, shelf::queries>);
  static_assert(resources::first_versions<shelf>(commands{}).size() == 1);
  static_assert(resources::version_of<shelf> == 0);
  static_assert(resources::added_in<1, put>::added_in::version_of<put> == 1);
}

void use_listeners(resources::commit_context& c) {
  const resources::typed_listeners<samples::events, samples::message<0>, samples::message<1>> all;
  all.listeners::each_session([](session_id) {});
  all.listeners::each_listener([](session_id, std::uint64_t) {});
  all.typed_listeners::publish(c, samples::put{});
}

void use_state(
    shelf& machine, resources::state_walk& walk, resources::state_reader& reader, string& text) {
  resources::walk_machine(machine, walk);
  resources::walk_state(machine, walk);
  resources::load_state(machine, reader);
  resources::append_shape<shelf>(text);
  USE((resources::shape_of<shelf>()), string);
  USE((resources::saved(machine)), string);
  USE((resources::load_from("bytes", machine)), bool);
  USE((resources::fields(text)), std::tuple<string&>);
  USE((resources::since<1>(text)), resources::added_fields<1, string&>);
}

static_assert(resources::replicated_machine<shelf>);
static_assert(resources::describes_state<shelf> && !resources::walks_state<shelf>);
static_assert(resources::has_queries<shelf> && !resources::has_undo<shelf>);
static_assert(
    !resources::has_version<shelf> && !resources::has_added<shelf>
    && !resources::has_earlier<shelf>);
static_assert(!resources::has_freeing_commands<shelf> && !resources::has_read_commands<shelf>);
static_assert(!resources::has_holder<shelf> && !resources::has_summary<shelf>);
static_assert(!resources::hears_closings<shelf> && !resources::hears_deletion<shelf>);
static_assert(!resources::hears_restores<shelf> && !resources::hears_revocations<shelf>);
static_assert(!resources::hears_timers<shelf> && !resources::hears_upgrades<shelf>);
static_assert(!resources::may_be_temporary<shelf> && !resources::only_informs<shelf>);
static_assert(!resources::settles<shelf>);

}  // namespace atomix::by_hand

int main() {}
