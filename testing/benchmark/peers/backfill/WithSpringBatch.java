import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.springframework.batch.core.BatchStatus;
import org.springframework.batch.core.configuration.annotation.EnableBatchProcessing;
import org.springframework.batch.core.configuration.annotation.EnableJdbcJobRepository;
import org.springframework.batch.core.configuration.annotation.StepScope;
import org.springframework.batch.core.job.Job;
import org.springframework.batch.core.job.JobExecution;
import org.springframework.batch.core.job.builder.JobBuilder;
import org.springframework.batch.core.job.parameters.JobParameters;
import org.springframework.batch.core.launch.JobOperator;
import org.springframework.batch.core.repository.JobRepository;
import org.springframework.batch.core.step.Step;
import org.springframework.batch.core.step.builder.StepBuilder;
import org.springframework.batch.infrastructure.item.ExecutionContext;
import org.springframework.batch.infrastructure.item.ItemWriter;
import org.springframework.batch.infrastructure.item.database.JdbcPagingItemReader;
import org.springframework.batch.infrastructure.item.database.Order;
import org.springframework.batch.infrastructure.item.database.builder.JdbcBatchItemWriterBuilder;
import org.springframework.batch.infrastructure.item.database.builder.JdbcPagingItemReaderBuilder;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.jdbc.support.JdbcTransactionManager;

/** The backfill as a partitioned step of Spring Batch, which reads the ids from the table. */
@Configuration
@EnableBatchProcessing
@EnableJdbcJobRepository
public class WithSpringBatch {
  private static final int COMMIT_INTERVAL = 500;

  /** Runs the job, and exits with 0 if it is complete. */
  public static void main(String[] arguments) throws Exception {
    var context = new AnnotationConfigApplicationContext(WithSpringBatch.class);
    JobExecution run =
        context.getBean(JobOperator.class).start(context.getBean(Job.class), new JobParameters());
    run.getAllFailureExceptions().forEach(Throwable::printStackTrace);
    System.exit(run.getStatus() == BatchStatus.COMPLETED ? 0 : 1);
  }

  /** Returns one pool, because a step stores its progress in the transaction of its updates. */
  @Bean
  DataSource dataSource() {
    DataSource pool = Users.pool(Users.UPDATE_CONNECTIONS + Users.OWN_CONNECTIONS);
    String schema = "org/springframework/batch/core/schema-postgresql.sql";
    new ResourceDatabasePopulator(new ClassPathResource(schema)).execute(pool);
    return pool;
  }

  @Bean
  JdbcTransactionManager transactionManager(DataSource database) {
    return new JdbcTransactionManager(database);
  }

  @Bean
  @StepScope
  JdbcPagingItemReader<Long> reader(
      DataSource database,
      @Value("#{stepExecutionContext['after']}") long after,
      @Value("#{stepExecutionContext['last']}") long last)
      throws Exception {
    return new JdbcPagingItemReaderBuilder<Long>()
        .name("ids")
        .dataSource(database)
        .selectClause("id")
        .fromClause("users")
        .whereClause("id > %d AND id <= %d".formatted(after, last))
        .sortKeys(Map.of("id", Order.ASCENDING))
        .pageSize(COMMIT_INTERVAL)
        .rowMapper((row, number) -> row.getLong(1))
        .build();
  }

  @Bean
  ItemWriter<Long> writer(DataSource database) throws Exception {
    if (Users.items().get(0).contains(",")) {
      JdbcTemplate jdbc = new JdbcTemplate(database);
      return ids ->
          jdbc.update(
              Users.UPDATE_MANY,
              ids.getItems().stream().map(String::valueOf).collect(Collectors.joining(",")));
    }
    return new JdbcBatchItemWriterBuilder<Long>()
        .dataSource(database)
        .sql(Users.UPDATE_ONE)
        .itemPreparedStatementSetter((id, update) -> update.setLong(1, id))
        .build();
  }

  @Bean
  Job backfill(
      JobRepository repository,
      JdbcTransactionManager transactions,
      JdbcPagingItemReader<Long> reader,
      ItemWriter<Long> writer)
      throws SQLException {
    Step range =
        new StepBuilder("range", repository)
            .<Long, Long>chunk(COMMIT_INTERVAL)
            .transactionManager(transactions)
            .reader(reader)
            .writer(writer)
            .build();
    long highest = Users.number("SELECT max(id) FROM users");
    Step ranges =
        new StepBuilder("ranges", repository)
            .partitioner("range", count -> divide(highest, count))
            .step(range)
            .gridSize(Users.THREADS)
            .taskExecutor(new SimpleAsyncTaskExecutor())
            .build();
    return new JobBuilder("backfill", repository).start(ranges).build();
  }

  private static Map<String, ExecutionContext> divide(long highest, int count) {
    Map<String, ExecutionContext> ranges = new HashMap<>();
    for (int i = 0; i < count; i++) {
      ExecutionContext range = new ExecutionContext();
      range.putLong("after", highest * i / count);
      range.putLong("last", highest * (i + 1) / count);
      ranges.put(String.valueOf(i), range);
    }
    return ranges;
  }
}
