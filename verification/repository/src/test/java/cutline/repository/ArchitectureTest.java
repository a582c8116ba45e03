package cutline.repository;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.time.Clock;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.Timer;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class ArchitectureTest {
  private static final String CORE = "cutline.core..";
  private static final String RUNTIME = "cutline.runtime..";
  private static final String NETTY = "cutline.netty..";
  private static final String TCP = "cutline.tcp..";
  private static final String QUIC = "cutline.quic..";
  private static final String ROCKSDB = "cutline.rocksdb..";
  private static final String API = "cutline.api..";
  private static final String TESTKIT = "cutline.testkit";
  private static final String TRACE = "cutline.trace..";
  private static final String BANK = "cutline.bank..";
  private static final String SIMULATION = "cutline.simulation..";
  private static final String CONSOLE = "cutline.console..";
  private static final String SERVICES = "cutline.services";
  private static final String SERVERS = "cutline.servers";
  private static final String BACKUP_DEMO = "cutline.backupdemo";
  private static final String BACKUP = "cutline.backup..";
  private static final String GRADER = "cutline.grader..";
  private static final String JUDGE = "cutline.grader.judge";
  private static final String CLI = "cutline.cli..";
  private static final String BANK_DOMAIN = "cutline.bank.domain..";

  private static JavaClasses cutline;

  @BeforeAll
  static void importClasses() {
    cutline =
        new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .importPackages("cutline");
  }

  @Test
  void allModulesAreChecked() {
    for (String name :
        List.of(
            "core",
            "runtime",
            "tcp",
            "quic",
            "rocksdb",
            "postgres",
            "api",
            "testkit",
            "trace",
            "bank",
            "simulation",
            "console",
            "services",
            "servers",
            "backupdemo",
            "backupcli",
            "backup",
            "grader",
            "cli")) {
      assertThat(cutline.containPackage("cutline." + name)).as(name).isTrue();
    }
  }

  @Test
  void dependenciesPointOneWay() {
    layeredArchitecture()
        .consideringOnlyDependenciesInAnyPackage("cutline..")
        .layer("core")
        .definedBy(CORE)
        .layer("runtime")
        .definedBy(RUNTIME)
        .layer("netty")
        .definedBy(NETTY)
        .layer("tcp")
        .definedBy(TCP)
        .layer("quic")
        .definedBy(QUIC)
        .layer("rocksdb")
        .definedBy(ROCKSDB)
        .layer("postgres")
        .definedBy("cutline.postgres")
        .layer("api")
        .definedBy(API)
        .layer("testkit")
        .definedBy(TESTKIT)
        .layer("trace")
        .definedBy(TRACE)
        .layer("bank")
        .definedBy(BANK)
        .layer("simulation")
        .definedBy(SIMULATION)
        .layer("console")
        .definedBy(CONSOLE)
        .layer("services")
        .definedBy(SERVICES)
        .layer("servers")
        .definedBy(SERVERS)
        .layer("backupdemo")
        .definedBy(BACKUP_DEMO)
        .layer("backupcli")
        .definedBy("cutline.backupcli")
        .layer("backup")
        .definedBy(BACKUP)
        .layer("operations")
        .definedBy("cutline.operations..")
        .layer("grader")
        .definedBy(GRADER)
        .layer("cli")
        .definedBy(CLI)
        .ensureAllClassesAreContainedInArchitecture()
        .whereLayer("core")
        .mayNotAccessAnyLayer()
        .whereLayer("runtime")
        .mayOnlyAccessLayers("core")
        .whereLayer("rocksdb")
        .mayOnlyAccessLayers("runtime", "core")
        .whereLayer("postgres")
        .mayOnlyAccessLayers("runtime")
        .whereLayer("netty")
        .mayOnlyAccessLayers("runtime", "core")
        .whereLayer("tcp")
        .mayOnlyAccessLayers("netty", "runtime", "core")
        .whereLayer("quic")
        .mayOnlyAccessLayers("netty", "runtime", "core")
        .whereLayer("api")
        .mayOnlyAccessLayers("tcp", "rocksdb", "postgres", "netty", "runtime", "core")
        .whereLayer("testkit")
        .mayOnlyAccessLayers("api", "runtime", "core")
        .whereLayer("trace")
        .mayOnlyAccessLayers("core")
        .whereLayer("bank")
        .mayOnlyAccessLayers("trace", "runtime", "core")
        .whereLayer("simulation")
        .mayOnlyAccessLayers("bank", "trace", "runtime", "core")
        .whereLayer("console")
        .mayOnlyAccessLayers("simulation", "bank", "trace", "core")
        .whereLayer("services")
        .mayNotAccessAnyLayer()
        .whereLayer("backupdemo")
        .mayOnlyAccessLayers("services", "servers", "backup")
        .whereLayer("servers")
        .mayNotAccessAnyLayer()
        .whereLayer("backup")
        .mayNotAccessAnyLayer()
        .whereLayer("grader")
        .mayOnlyAccessLayers("trace", "runtime", "core")
        .whereLayer("operations")
        .mayOnlyAccessLayers(
            "console", "bank", "trace", "tcp", "quic", "netty", "rocksdb", "runtime", "core")
        .whereLayer("cli")
        .mayOnlyAccessLayers(
            "operations",
            "grader",
            "core",
            "runtime",
            "netty",
            "tcp",
            "quic",
            "rocksdb",
            "postgres",
            "trace",
            "bank",
            "simulation",
            "console")
        .whereLayer("backupcli")
        .mayOnlyAccessLayers("backupdemo", "backup")
        // The page's link goes into a private file. The console uses nothing else of the runtime.
        .ignoreDependency(resideInAnyPackage(CONSOLE), resideInAnyPackage("cutline.runtime.files"))
        .check(cutline);
  }

  /** The three programs meet only on the wire, and the bank's rules know none of them. */
  @ParameterizedTest
  @CsvSource({
    "branch, member protocol config domain wire",
    "client, member config domain",
    "controller, protocol config domain wire",
    "member, protocol config domain wire",
    "protocol, config domain wire",
    "archive, config domain",
    "config, domain",
    "domain, domain"
  })
  void theBanksPackagesDependOnlyOn(String name, String allowed) {
    String[] packages =
        Stream.of((name + " " + allowed).split(" ", -1))
            .map("cutline.bank."::concat)
            .toArray(String[]::new);
    forbidTypes(
        "cutline.bank." + name, resideInAnyPackage(BANK).and(not(resideInAnyPackage(packages))));
    assertThat(cutline.getPackage("cutline.bank").getClasses()).isEmpty();
  }

  /** {@code keyed} and {@code channel} stand side by side, and neither knows the other. */
  @ParameterizedTest
  @CsvSource({
    "snapshot, application journal keyed channel process",
    "application, journal keyed channel process",
    "journal, keyed process",
    "keyed, process",
    "channel, process",
    "process, process"
  })
  void theRuntimesPartsDependOnlyOn(String name, String allowed) {
    String[] forbidden =
        Stream.of("node", "snapshot", "application", "journal", "keyed", "channel", "process")
            .filter(part -> !part.equals(name) && !allowed.contains(part))
            .map("cutline.runtime."::concat)
            .toArray(String[]::new);
    forbidTypes("cutline.runtime." + name, resideInAnyPackage(forbidden));
  }

  @Test
  void theRuntimesClassesKeepTheirFieldsToThemselves() {
    fields()
        .that()
        .areNotStatic()
        .and()
        .areDeclaredInClassesThat(
            resideInAnyPackage(RUNTIME).and(JavaClass.Predicates.TOP_LEVEL_CLASSES))
        .should()
        .bePrivate()
        .check(cutline);
  }

  /**
   * The API's internal package implements its interfaces, and is a package only for the test kit.
   */
  @Test
  void packagesHaveNoCycles() {
    slices()
        .matching("cutline.(**)")
        .should()
        .beFreeOfCycles()
        .ignoreDependency(
            resideInAnyPackage("cutline.api"), resideInAnyPackage("cutline.api.internal"))
        .check(cutline);
  }

  @Test
  void coreUsesTheLanguageAndCollectionsOnly() {
    classes()
        .that()
        .resideInAPackage(CORE)
        .should()
        .onlyDependOnClassesThat(
            resideInAnyPackage(
                CORE,
                "java.lang",
                "java.lang.annotation",
                "java.lang.invoke",
                "java.lang.runtime",
                "java.util",
                "java.util.function",
                "java.util.stream",
                "org.jspecify.annotations"))
        .check(cutline);
  }

  @ParameterizedTest
  @ValueSource(strings = {CORE, BANK_DOMAIN, JUDGE})
  void pureCodeHasNoInputOrOutput(String pure) {
    forbidTypes(
        pure,
        resideInAnyPackage("java.io..", "java.nio..", "java.net..", "io.netty..")
            .or(belongToAnyOf(Process.class, ProcessBuilder.class, Runtime.class)));
  }

  @ParameterizedTest
  @ValueSource(strings = {CORE, BANK_DOMAIN, JUDGE})
  void pureCodeHasNoThreads(String pure) {
    forbidTypes(
        pure,
        resideInAnyPackage("java.util.concurrent..")
            .or(belongToAnyOf(Thread.class, ThreadLocal.class, Timer.class)));
  }

  @ParameterizedTest
  @ValueSource(strings = {CORE, BANK_DOMAIN, JUDGE})
  void pureCodeReadsNoClock(String pure) {
    forbidTypes(pure, belongToAnyOf(Clock.class, InstantSource.class));
    forbidMembers(pure, System.class, "nanoTime", "currentTimeMillis");
    forbidAccess(
        pure,
        describe(
            "it is a `now` of java.time",
            access ->
                access.getTargetOwner().getPackageName().startsWith("java.time")
                    && access.getName().equals("now")));
  }

  /**
   * The core must not use random numbers at all. The bank may only use a {@link RandomGenerator}
   * that is passed to it, so that a simulation can repeat a run.
   */
  @ParameterizedTest
  @ValueSource(strings = {CORE, BANK_DOMAIN, JUDGE})
  void pureCodeMakesNoRandomness(String pure) {
    forbidTypes(
        pure,
        resideInAnyPackage("java.security..")
            .or(belongToAnyOf(Random.class, SplittableRandom.class, RandomGeneratorFactory.class)));
    forbidMembers(pure, Math.class, "random");
    forbidMembers(pure, UUID.class, "randomUUID");
    forbidMembers(pure, RandomGenerator.class, "of", "getDefault");
  }

  @ParameterizedTest
  @ValueSource(strings = {CORE, BANK_DOMAIN, JUDGE})
  void pureCodeDoesNotLog(String pure) {
    forbidTypes(
        pure,
        resideInAnyPackage("java.util.logging..", "org.slf4j..")
            .or(belongToAnyOf(System.Logger.class)));
    forbidMembers(pure, System.class, "out", "err", "getLogger");
  }

  /**
   * The iteration order of immutable maps and sets is different in each run of the JVM. If a
   * simulation used them, the same seed could lead to different results.
   */
  @ParameterizedTest
  @ValueSource(strings = {CORE, RUNTIME, BANK_DOMAIN, SIMULATION, TESTKIT})
  void reproducibleCodeUsesNoImmutableMapsAndSets(String reproducible) {
    forbidMembers(reproducible, Map.class, "of", "ofEntries", "copyOf");
    forbidMembers(reproducible, Set.class, "of", "copyOf");
    forbidMembers(reproducible, Collectors.class, "toUnmodifiableMap", "toUnmodifiableSet");
  }

  /**
   * In JDK 25, a virtual thread that waits for a pipe can block all other virtual threads. So only
   * the attempts to call a service use them, whose reads from a socket must end at an interrupt.
   */
  @Test
  void onlyAttemptsRunOnVirtualThreads() {
    noClasses()
        .that()
        .doNotHaveSimpleName("ServiceThreads")
        .should()
        .callMethod(Thread.class, "ofVirtual")
        .check(cutline);
    forbidMembers("cutline..", Thread.class, "startVirtualThread");
    forbidMembers("cutline..", Executors.class, "newVirtualThreadPerTaskExecutor");
  }

  @Test
  void aRuleFailsIfItsPackageIsGone() {
    assertThatThrownBy(() -> forbidTypes("cutline.renamed..", belongToAnyOf(Thread.class)))
        .isInstanceOf(AssertionError.class);
    assertThatThrownBy(() -> forbidMembers("cutline.renamed..", Math.class, "random"))
        .isInstanceOf(AssertionError.class);
  }

  private static void forbidTypes(String packages, DescribedPredicate<JavaClass> types) {
    noClasses()
        .that()
        .resideInAPackage(packages)
        .should()
        .dependOnClassesThat(types)
        .check(cutline);
  }

  private static void forbidMembers(String packages, Class<?> owner, String... names) {
    List<String> forbidden = List.of(names);
    forbidAccess(
        packages,
        describe(
            "it is one of " + owner.getName() + "." + forbidden,
            access ->
                access.getTargetOwner().isEquivalentTo(owner)
                    && forbidden.contains(access.getName())
                    // Values only asks these collections for their classes.
                    && !access.getOrigin().getFullName().contains(".Values.<clinit>(")));
  }

  private static void forbidAccess(String packages, DescribedPredicate<JavaAccess<?>> access) {
    noClasses().that().resideInAPackage(packages).should().accessTargetWhere(access).check(cutline);
  }
}
