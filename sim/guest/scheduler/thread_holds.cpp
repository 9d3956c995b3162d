// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/scheduler/thread_holds.hpp"

#include "sim/guest/calls/call_table.hpp"
#include "sim/guest/kernel/lifecycle.hpp"
#include "sim/guest/tracing/call_stack.hpp"

#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>

#include <algorithm>
#include <array>
#include <map>
#include <memory>
#include <utility>

namespace atomix::guest {

namespace {

constexpr char breakpoint = '\xcc';

// Each thread of the simulator decodes a file once.
std::shared_ptr<code_file> code_file_at(const region& code) {
  thread_local std::map<std::string, std::shared_ptr<code_file>> known;
  std::shared_ptr<code_file>& found = known[code.file_id + code.path];
  if (found == nullptr) found = std::make_shared<code_file>(code.path);
  return found;
}

// Generated code has no file, and programs on the node's disk have only an image in memory.
bool is_code_of_host(const region& one) {
  return one.rights == "r-xp" && one.path.starts_with('/') && !one.path.ends_with(" (deleted)")
         && !absl::StrContains(one.path, "/ld-linux");
}

std::uint8_t traits_of(const instruction_facts& facts, const address_space& memory) {
  using traits = sim::instruction_traits;
  if (!facts.accessed) return facts.calls ? traits::calls : 0;
  const bool is_in_mapping =
      !memory.shared.overlapping(*facts.accessed, *facts.accessed + 1).empty();
  return traits::accesses_memory | (facts.is_atomic ? traits::is_atomic : 0)
         | (is_in_mapping ? traits::accesses_shared_mapping : 0);
}

bool is_output(const thread& t, word number, word result) {
  constexpr std::array sends{SYS_write, SYS_writev, SYS_sendto, SYS_sendmsg, SYS_sendmmsg};
  if (result <= 0 || !std::ranges::contains(sends, number)) return false;
  const auto found = t.owner->files.all().find(static_cast<int>(t.argument(0)));
  if (found == t.owner->files.all().end()) return false;
  const open_file& file = *found->second.file;
  return file.is_terminal() || S_ISSOCK(file.status().mode);
}

}  // namespace

// A hold of the only thread would be a pause of the node.
bool thread_holds::watches(sim::place_kind kind) const {
  return node_.places != nullptr && node_.places->is_ready() && node_.threads.size() > 1
         && node_.places->watches(kind);
}

// --- Breakpoints

void thread_holds::before_run(thread& t) {
  if (!watches(sim::place_kind::instruction)) return;
  address_space& memory = *t.owner->memory;
  if (std::exchange(memory.has_new_code, false)) find_new_code(t);
  const auto armed = node_.places->armed_instructions();
  for (const sim::program_place* at :
       armed.subspan(std::exchange(memory.armed_holds, armed.size())))
    if (node_.places->has_fault_at(*at)) set_breakpoint(t, *at);
}

void thread_holds::find_new_code(thread& t) {
  address_space& memory = *t.owner->memory;
  for (const region& each : t.real->regions()) {
    if (!is_code_of_host(each) || !memory.code.overlapping(each.begin, each.end).empty()) continue;
    const mapping<const named_code> added{
        each.begin,
        each.end,
        each.offset,
        std::make_shared<named_code>(
            named_code{node_.host->guest_path_of(each.path), code_file_at(each)})};
    memory.code.add(added);
    memory.armed_holds = 0;
    if (node_.places->surveys()) survey(t, added);
  }
}

void thread_holds::survey(thread& t, const mapping<const named_code>& code) {
  const std::vector<word>& candidates = code.object->file->candidates();
  if (code.object->file->has_too_few_candidates())
    node_.places->on_code_without_places(code.object->name);
  if (candidates.empty()) return;
  std::string bytes = t.real->read_some(code.begin, code.end - code.begin);
  for (const word offset : candidates) {
    if (offset >= code.offset && offset - code.offset < std::ssize(bytes))
      bytes[to_size(offset - code.offset)] = breakpoint;
  }
  t.real->overwrite_region(code.begin, bytes);
}

void thread_holds::set_breakpoint(thread& t, const sim::program_place& at) {
  const auto offset = static_cast<word>(at.offset);
  for (const mapping<const named_code>& code : t.owner->memory->code.all()) {
    if (offset < code.offset || offset - code.offset >= code.end - code.begin
        || code.object->name != at.text || code.object->file->code_at(offset) != at.code)
      continue;
    t.real->overwrite_code(code.begin + offset - code.offset, {&breakpoint, 1});
  }
}

// A breakpoint goes away at its first hit, unless a fault still waits there.
thread_holds::trap thread_holds::on_fault(thread& t) {
  if (t.has_ended || t.real->fault().si_signo != SIGTRAP) return {};
  user_regs_struct& registers = t.real->registers();
  const auto at = static_cast<address>(registers.rip) - 1;
  const auto found = t.owner->memory->code.overlapping(at, at + 1);
  if (found.empty() || t.real->get<char>(at) != breakpoint) return {};
  const named_code& code = *found.front().object;
  const word offset = at - found.front().begin + found.front().offset;
  const std::uint32_t original = code.file->code_at(offset);
  if (bytes_of(original).front() == breakpoint) return {};
  t.real->overwrite_code(at, bytes_of(original).substr(0, 1));
  registers.rip = to_size(at);

  const sim::program_place place{
      sim::place_kind::instruction, code.name, to_size(offset), original};
  const std::uint8_t traits =
      node_.places->surveys() ? traits_of(code.file->facts_at(offset, registers), *t.owner->memory)
                              : 0;
  if (!node_.places->has_fault_at(place)) remove_from_parent(t, code, at, original);
  const std::optional<moment> held = hold_at(t, place, traits);
  if (!held && node_.places->watches(place.kind) && node_.places->has_fault_at(place)) {
    t.real->step_from_registers();
    t.real->overwrite_code(at, {&breakpoint, 1});
  }
  return {true, held};
}

// Otherwise a server that forks for each connection would stop at the same places in each child.
void thread_holds::remove_from_parent(
    const thread& t, const named_code& code, address at, std::uint32_t original) const {
  for (const std::shared_ptr<thread>& each : node_.threads) {
    if (each->has_ended || each->owner->id != t.owner->parent) continue;
    const auto found = each->owner->memory->code.overlapping(at, at + 1);
    if (!found.empty() && found.front().object.get() == &code)
      each->real->overwrite_code(at, bytes_of(original).substr(0, 1));
    return;
  }
}

std::optional<moment> thread_holds::hold_at(
    thread& t, const sim::program_place& at, std::uint8_t traits) {
  const std::optional<sim::sim_duration> length = node_.places->on_thread_at(
      at, traits, [&t] { return innermost_frames(describe_with_stack(t)); });
  return length ? std::optional{static_cast<moment>(*length)} : std::nullopt;
}

// --- System calls

std::optional<moment> thread_holds::after_call(thread& t, word number, word result) {
  if (node_.places == nullptr) return std::nullopt;
  if (node_.places->watches(sim::place_kind::unsynced_output) && is_output(t, number, result)) {
    const auto waits_for_sync = [](const std::shared_ptr<thread>& each) {
      return each->late && !each->late->syncs.empty();
    };
    node_.places->on_output(*node_.setup.disk, std::ranges::any_of(node_.threads, waits_for_sync));
  }
  if (!watches(sim::place_kind::system_call)) return std::nullopt;
  const std::string text =
      absl::StrCat(call_table::name_of(number), " of the thread ", sim::without_numbers(t.name));
  return hold_at(t, {sim::place_kind::system_call, text}, 0);
}

}  // namespace atomix::guest
