// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/kernel/program_start.hpp"

#include "sim/guest/base/command_words.hpp"
#include "sim/guest/kernel/futexes.hpp"
#include "sim/guest/kernel/lifecycle.hpp"
#include "sim/guest/kernel/memory_layout.hpp"
#include "sim/guest/kernel/program_mapping.hpp"
#include "sim/guest/tracing/processor.hpp"

#include <absl/strings/ascii.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_split.h>
#include <elf.h>

#include <array>
#include <map>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>

namespace atomix::guest {

namespace {

bool is_for_this_processor(std::string_view head) {
  const auto header = plain_from<Elf64_Ehdr>(head);
  return head.starts_with(ELFMAG) && header.e_ident[EI_CLASS] == ELFCLASS64
         && header.e_machine == EM_X86_64;
}

// Returns the interpreter of "#!/bin/sh -e", and its one argument if there is one.
std::vector<std::string> interpreter_in(const std::string& head) {
  const std::string line{absl::StripAsciiWhitespace(head.substr(2, head.find('\n') - 2))};
  require(!line.empty(), ENOEXEC);
  const std::size_t blank = line.find_first_of(" \t");
  if (blank == std::string::npos) return {line};
  return {line.substr(0, blank), std::string{absl::StripAsciiWhitespace(line.substr(blank))}};
}

// The entries that guests get, in the order of Linux.
constexpr std::array<word, 20> auxiliary_types{
    AT_SYSINFO_EHDR, AT_MINSIGSTKSZ, AT_HWCAP,  AT_PAGESZ, AT_CLKTCK, AT_PHDR,    AT_PHENT,
    AT_PHNUM,        AT_BASE,        AT_FLAGS,  AT_ENTRY,  AT_UID,    AT_EUID,    AT_GID,
    AT_EGID,         AT_SECURE,      AT_RANDOM, AT_HWCAP2, AT_EXECFN, AT_PLATFORM};

// The real kernel has told the program about the real host, with as many entries as its version
// knows. So the pointers to arguments and variables, which lie below the entries, move too. Returns
// the new vector.
std::string replace_auxiliary_vector(
    node_state& node, tracee& fresh, const credentials& who, std::map<word, word> values) {
  constexpr word item = sizeof(word);
  values.insert(
      {{AT_UID, who.user.real},
       {AT_EUID, who.user.effective},
       {AT_GID, who.group.real},
       {AT_EGID, who.group.effective},
       {AT_SECURE, who.user.real != who.user.effective || who.group.real != who.group.effective},
       {AT_HWCAP, basic_features},
       {AT_HWCAP2, 0},
       {AT_MINSIGSTKSZ, 2048}});
  const auto old_top = static_cast<address>(fresh.registers().rsp);
  address at = old_top + item * (fresh.get<word>(old_top) + 2);
  while (fresh.get<address>(at) != 0)
    at += item;
  at += item;
  const std::string pointers = fresh.read(old_top, at - old_top);
  for (; fresh.get<word>(at) != AT_NULL; at += 2 * item)
    values.try_emplace(fresh.get<word>(at), fresh.get<word>(at + item));

  std::string vector;
  for (const word type : auxiliary_types)
    vector += bytes_of(std::array{type, values[type]});
  vector += bytes_of(std::array<word, 2>{AT_NULL, 0});
  // The random bytes follow the vector, at a place that is the same on each host.
  const address random = values[AT_RANDOM];
  const address top = (random - std::ssize(pointers) - std::ssize(vector)) / 16 * 16;
  fresh.write(old_top, std::string(to_size(random - old_top), '\0'));
  fresh.write(top, pointers + vector);
  fresh.write(random, node.random_bytes(16));
  fresh.registers().rsp = to_size(top);
  return vector;
}

// Returns the path without its links, if it leads to something.
std::optional<std::string> find_file(thread& caller, const std::string& path) {
  try {
    std::string resolved = caller.node.tree.resolve(*caller.owner->directory, path, true);
    return caller.node.tree.status(resolved) ? std::optional{std::move(resolved)} : std::nullopt;
  } catch (const call_error&) {
    return std::nullopt;
  }
}

// The real `execve` would take the host's loader, which does not fit the C library of a root.
// Returns null if the real call can start the program by itself.
std::shared_ptr<open_file> loader_in_root(thread& caller, open_file& program) {
  node_state& node = caller.node;
  const std::string path = node.setup.view.root.empty() ? "" : path_of_loader(program);
  if (path.empty()) return nullptr;
  const std::optional<std::string> found = find_file(caller, path);
  if (!found) {
    node.setup.on_line(
        output::errors,
        absl::StrCat("(the root lacks ", path, ", the loader of ", program.path(), ")"));
    throw call_error{ENOENT};
  }
  const std::string& resolved = *found;
  require(S_ISREG(node.tree.existing(resolved).mode), EACCES);
  std::shared_ptr<open_file> loader = node.tree.open(resolved, O_RDONLY, 0);
  require(
      is_for_this_processor(loader->read_at(0, 256)) && path_of_loader(*loader).empty(), ELIBBAD);
  return loader;
}

std::string find_on_path(thread& caller, const std::string& name) {
  if (name.contains('/')) return name;
  const std::string directories = value_in(caller.node.setup.environment, "PATH");
  for (const auto directory : absl::StrSplit(directories, ':')) {
    std::string path = child_of(std::string{directory}, name);
    if (find_file(caller, path)) return path;
  }
  throw call_error{ENOENT};
}

credentials after_start_of(const open_file& file, const thread& caller) {
  credentials who = caller.owner->who;
  const file_status program = file.status();
  const mode_t bits = caller.node.setup.has_users_of_root ? program.mode : 0;
  if ((bits & S_ISUID) != 0) who.user.effective = program.owner.user;
  if ((bits & S_ISGID) != 0) who.group.effective = program.owner.group;
  who.keeps_capabilities = false;
  who.user.saved = who.user.effective;
  who.group.saved = who.group.effective;
  return who;
}

void forget_old_program(thread& caller) {
  process& owner = *caller.owner;
  end_threads(caller.node, owner, &caller);
  if (caller.real != nullptr) release_futexes(caller);
  for (const auto& [number, entry] : std::map{owner.files.all()})
    if (entry.closes_on_exec) close_descriptor(caller.node, owner, number);
  for (signal_action& action : owner.actions) {
    action = {
        action.handler == signal_action::ignore ? signal_action::ignore
                                                : signal_action::by_default};
  }
  owner.own.timers.clear();
  owner.own.holds_parent = false;
  caller.id = owner.id;
  caller.alternate_stack = {};
}

}  // namespace

void start_program(
    thread& caller,
    std::string path,
    std::vector<std::string> arguments,
    const std::vector<std::string>& environment) {
  constexpr std::size_t name_bytes = 15;
  node_state& node = caller.node;
  const std::string name = path.substr(path.rfind('/') + 1, name_bytes);
  if (arguments.empty()) arguments.emplace_back();
  std::shared_ptr<open_file> file;
  for (int scripts_left = 4;; --scripts_left) {
    const std::string resolved = node.tree.resolve(*caller.owner->directory, path, true);
    require(S_ISREG(node.tree.existing(resolved).mode), EACCES);
    node.tree.check_access(resolved, X_OK);
    file = node.tree.open(resolved, O_RDONLY, 0);
    const std::string head = file->read_at(0, 256);
    if (is_for_this_processor(head)) break;
    require(head.starts_with("#!"), ENOEXEC);
    require(scripts_left > 0, ELOOP);
    const std::vector<std::string> interpreter = interpreter_in(head);
    arguments.front() = std::exchange(path, interpreter.front());
    arguments.insert(arguments.begin(), interpreter.begin(), interpreter.end());
  }
  const std::shared_ptr<open_file> loader = loader_in_root(caller, *file);
  std::unique_ptr<tracee> fresh = tracee::launch(
      (loader ? loader : file)->memory()->descriptor(), arguments, environment, node.pages);
  remove_real_vdso(*fresh);
  const auto memory = std::make_shared<address_space>();
  if (loader) memory->place_of_program = map_program(*fresh, *file, *loader);
  memory->place_of_program[AT_SYSINFO_EHDR] = shared_pages::vdso;
  memory->has_loader = !path_of_loader(*file).empty();
  const credentials who = after_start_of(*file, caller);
  memory->auxiliary_vector = replace_auxiliary_vector(node, *fresh, who, memory->place_of_program);
  memory->heap_begin = memory->heap_end = start_of_heap(*file);
  patch_code(*fresh);
  forget_old_program(caller);
  caller.real = std::move(fresh);
  caller.name = name;
  caller.owner->who = who;
  caller.owner->memory = memory;
  caller.owner->program = file->path();
  caller.owner->arguments = std::move(arguments);
  caller.owner->environment = environment;
}

void start_command(thread& caller, const std::string& command) {
  const kernel_setup& setup = caller.node.setup;
  if (!setup.has_shell || is_plain_exec(command)) {
    try {
      const auto words = words_of_command(command, setup.environment);
      require(words.ok() && !words->empty(), ENOEXEC);
      return start_program(caller, find_on_path(caller, words->front()), *words, setup.environment);
    } catch (const call_error&) {
      if (!setup.has_shell) throw;  // a shell says what is wrong, and runs a script without "#!"
    }
  }
  start_program(caller, "/bin/sh", {"sh", "-c", command}, setup.environment);
}

}  // namespace atomix::guest
