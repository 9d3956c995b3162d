// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/arguments.hpp"

#include "command_line/strict_arguments.hpp"

#include "net/address.hpp"

namespace atomix::tools {
void add_output(CLI::App& app, output_format& into) {
  add_choice<output_format>(
      app,
      "-o,--output",
      into,
      {{"table", output_format::table}, {"json", output_format::json}},
      "How to print: table or json")
      ->type_name("FORMAT");
}

void add_no_header(CLI::App& app, output_format& into) {
  const auto leave_out = [&into] {
    if (into == output_format::table) into = output_format::lines;
  };
  app.add_flag_callback(
      "--no-header", leave_out, "For pipes: only the lines, with a tab between their columns");
}

void add_connect(CLI::App& app, call_arguments& into) {
  app.add_option("--connect", into.servers, "Addresses of members, at least one: HOST:PORT,...")
      ->type_name("SERVERS")
      ->envname("ATOMIX_CONNECT")
      ->capture_default_str()
      ->check([](const std::string& text) {
        return std::string{net::parse_addresses(text).status().message()};
      });
  server::add_tls(app, into.tls);
}

void add_cluster_name(CLI::App& app, call_arguments& into) {
  app.add_option(
         "--cluster-name", into.cluster, "Name of the cluster; servers of others are refused")
      ->type_name("NAME")
      ->envname("ATOMIX_CLUSTER_NAME");
}

void add_request_options(CLI::App& app, call_arguments& into, const std::string& timeout_help) {
  add_connect(app, into);
  add_duration(app, "--timeout", into.timeout, timeout_help)->check(must_be::positive_duration());
  add_output(app, into.output);
  add_cluster_name(app, into);
}

void add_consistency(CLI::App& app, consistency& into) {
  add_choice<consistency>(
      app,
      "--consistency",
      into,
      {{"atomic", consistency::atomic},
       {"sequential", consistency::sequential},
       {"local", consistency::local}},
      "Consistency of the answer: atomic, sequential or local")
      ->type_name("LEVEL");
}

void add_ttl(CLI::App& app, std::chrono::milliseconds& into) {
  add_duration(app, "--ttl", into, "Time to live; 0: for ever");
}

void add_follow(CLI::App& app, follow_arguments& into) {
  app.add_option("--count", into.count, "End after this many changes; 0: never");
  app.add_flag(
      "--resume",
      into.reopen,
      "Continue after an outage that ended the session, "
      "with a note that changes may have been missed");
}

CLI::App& add_noun(CLI::App& app, const std::string& name, const std::string& description) {
  CLI::App* noun = app.add_subcommand(name, description);
  noun->require_subcommand(1);
  return *noun;
}

CLI::App& add_question(
    CLI::App& noun, const std::string& name, const std::string& description, call_arguments& a) {
  CLI::App* verb = noun.add_subcommand(name, description);
  add_request_options(*verb, a);
  verb->add_option("--label", a.label, "Shown with this session; default: program@host:pid")
      ->type_name("TEXT")
      ->envname("ATOMIX_LABEL")
      ->check(must_be::bytes(label_bytes_max));
  return *verb;
}

CLI::App& add_verb(
    CLI::App& noun, const std::string& name, const std::string& description, call_arguments& a) {
  CLI::App& verb = add_question(noun, name, description, a);
  verb.add_option("NAME", a.name, "Name of the resource")->required()->check([](const auto& t) {
    return t.empty() ? std::string{"A name must not be empty."} : std::string{};
  });
  return verb;
}

}  // namespace atomix::tools
