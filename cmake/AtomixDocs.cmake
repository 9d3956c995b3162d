# The target `docs`: the API reference, in docs/html of the build directory. See docs/use/api_reference.md.

# Installed only because templates, inline functions or private members of other headers need them. Every other
# header of ATOMIX_PUBLIC_HEADERS is in the reference, so a new header or resource type is checked by default.
set(atomix_internal_headers
    raft/base/blocking.hpp
    raft/base/check.hpp
    raft/base/forks.hpp
    resources/handle/call_control.hpp
    resources/handle/callbacks/callback_guard.hpp
    resources/handle/callbacks/callback_site.hpp
    resources/handle/direct_port.hpp
    resources/handle/future_state.hpp
    resources/handle/callbacks/off_loop.hpp
    resources/handle/shared_observers.hpp
    resources/host/batch_order.hpp
    resources/host/command_planner.hpp
    resources/host/directory.hpp
    resources/host/machine_contexts.hpp
    resources/host/machine_facts.hpp
    resources/host/machine_host.hpp
    resources/host/migration_context.hpp
    resources/host/session_table.hpp
    resources/host/time_of_day.hpp
    resources/host/timers.hpp
    resources/host/typed_machine_host.hpp
    resources/host/versioned_machine.hpp
    resources/local/local_port.hpp
    resources/machine/failed_commands.hpp
    resources/machine/machine_check.hpp
    resources/machine/state_hash.hpp
    resources/map/layered_map.hpp
    resources/map/map_copy.hpp
    resources/state/frozen_map.hpp
    resources/state/lookup_cache.hpp
    resources/state/state_check.hpp
    resources/state/state_reader.hpp
    resources/state/state_slice.hpp
    sim/checker/check.hpp
    sim/checker/history/cat.hpp
    actors/history/shared.hpp
    sim/checker/models/machine_walks.hpp
    sim/checker/models/stand_ins.hpp
    sim/checker/search/search.hpp
    sim/testing/checked_machine.hpp
    sim/testing/generated_operations.hpp)
set(documented ${ATOMIX_PUBLIC_HEADERS})
list(REMOVE_ITEM documented ${atomix_internal_headers})
list(JOIN documented " " ATOMIX_DOCUMENTED_HEADERS)
list(SORT ATOMIX_UMBRELLAS)
list(TRANSFORM ATOMIX_UMBRELLAS REPLACE "(.+):(.+)" "| `<atomix/\\1>` | \\\\ref \\2 \"\\2\" |" OUTPUT_VARIABLE rows)
list(JOIN rows "\n" ATOMIX_UMBRELLA_ROWS)
list(TRANSFORM ATOMIX_RESOURCE_TYPES REPLACE "(.+)" "\\\\ref resources/\\1/\\1.hpp \"\\1\"" OUTPUT_VARIABLE links)
list(JOIN links ", " ATOMIX_HANDLE_LINKS)
configure_file("${PROJECT_SOURCE_DIR}/cmake/doxygen/Doxyfile.in" "${PROJECT_BINARY_DIR}/docs/Doxyfile" @ONLY)
configure_file("${PROJECT_SOURCE_DIR}/cmake/doxygen/index.dox.in" "${PROJECT_BINARY_DIR}/docs/index.dox" @ONLY)

# Doxygen is looked up when the target is built: configuring does not need it.
add_custom_target(
  docs
  COMMAND python3 cmake/doxygen/build.py "${PROJECT_BINARY_DIR}/docs"
  WORKING_DIRECTORY "${PROJECT_SOURCE_DIR}"
  COMMENT "Writing the API reference"
  VERBATIM)
