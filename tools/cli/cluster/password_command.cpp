// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/cluster/password_command.hpp"

#include "command_line/strict_arguments.hpp"
#include "server/etcd/logins/credentials.hpp"

#include "resources/access/machine.hpp"
#include "resources/handle/reply.hpp"

#include <memory>

#include "tools/cli/arguments.hpp"
#include "tools/cli/password_input.hpp"

namespace atomix::tools {
namespace password_command {
namespace {

namespace rules_proto = resources::access::proto;

constexpr std::size_t text_bytes_max = 1'024;

class password_list : private handle {
 public:
  explicit password_list(const client& c)
      : handle(c.session(), resources::access::system_name, resources::access::system_name) {}

  [[nodiscard]] future<bool> set(const server::etcd::stored_password& stored) const {
    rules_proto::SetPassword op;
    *op.mutable_password() = stored;
    return command<resources::access::machine>(op, resources::yes_or_no<rules_proto::Changed>);
  }
  [[nodiscard]] future<rules_proto::Logins> read() const {
    rules_proto::List op;
    op.set_logins(true);
    return query<resources::access::machine>(
        op, consistency::atomic, resources::reading<rules_proto::Rules>([](const auto& reply) {
          return reply.logins();
        }));
  }
};

// Keeps an unchanged password, because a new hash would invalidate its tokens and streams.
int set_to(const std::string& password, const password_list& all, const call_arguments& a) {
  const auto before = await(all.read(), a.timeout);
  if (!before.ok()) return show(a, before.status());
  const auto old =
      std::ranges::find(before->passwords(), a.name, &server::etcd::stored_password::principal);
  if (old != before->passwords().end() && server::etcd::unlock(*old, password))
    return show(a, absl::OkStatus());
  const server::etcd::stored_password stored =
      server::etcd::hash_password(a.name, password, server::etcd::usual_iterations);
  const absl::Status done = await(all.set(stored), a.timeout).status();
  if (done.ok() && !before->has_rules()) {
    say("etcd's port now needs a password or a certificate. There are no access rules, so "
        "whoever logs in may do everything, and the members' own port asks for no password.");
  }
  return show(a, done);
}

int set(const call_arguments& a) {
  const absl::StatusOr<std::string> password = read_password(true);
  if (!password.ok()) return fail(a, password.status());
  return with_client(a, [&](const client& c) { return set_to(*password, password_list{c}, a); });
}

int remove(const client& c, const call_arguments& a) {
  const password_list all{c};
  server::etcd::stored_password none;
  none.set_principal(a.name);
  const absl::StatusOr<bool> was_there = await(all.set(none), a.timeout);
  if (!was_there.value_or(false)) return show(a, was_there);
  if (const auto left = await(all.read(), a.timeout);
      left.ok() && left->passwords().empty() && !left->has_rules())
    say("That was the last password, and there are no access rules: etcd's port asks for none.");
  return show(a, was_there);
}

int list(const client& c, const call_arguments& a) {
  const auto logins = await(password_list{c}.read(), a.timeout);
  if (!logins.ok()) return show(a, logins.status());
  std::vector<record> lines;
  for (const server::etcd::stored_password& each : logins->passwords())
    lines.push_back({{"name", each.principal()}});
  print_table(a.output, {"name"}, lines);
  return exit_ok;
}

void add_name(CLI::App& verb, call_arguments& a) {
  verb.add_option("NAME", a.name, "The principal, as in the rules")
      ->required()
      ->check(must_be::not_empty())
      ->check(must_be::bytes(text_bytes_max));
}

}  // namespace
}  // namespace password_command

void add_password_command(CLI::App& access, int& exit_code) {
  CLI::App& noun = add_noun(access, "password", "Passwords for the clients of etcd's port");
  auto a = std::make_shared<call_arguments>();
  CLI::App& setting = add_question(
      noun, "set", "Set or change a password: asks for it, or reads a line of standard input", *a);
  password_command::add_name(setting, *a);
  on_request(setting, a, exit_code, password_command::set);

  a = std::make_shared<call_arguments>();
  a->failed = exit_no_answer;
  CLI::App& removing =
      add_question(noun, "remove", "Remove a password; exit code 1 if there is none", *a);
  password_command::add_name(removing, *a);
  on_call<call_arguments>(removing, a, exit_code, password_command::remove);

  a = std::make_shared<call_arguments>();
  CLI::App& listing = add_question(noun, "list", "Print the names that have a password", *a);
  add_no_header(listing, a->output);
  on_call<call_arguments>(listing, a, exit_code, password_command::list);
}

}  // namespace atomix::tools
